using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Millrace.Management.Store;

/// <summary>
/// Discards all pooled connections when PostgreSQL rejects a write as read-only. During a failover, the address can
/// briefly lead to a standby. Those connections stay healthy, so the pool would keep using them.
/// </summary>
internal sealed class ReadOnlyServerInterceptor(NpgsqlDataSource pool) : DbCommandInterceptor
{
    public override void CommandFailed(DbCommand command, CommandErrorEventData eventData)
    {
        if (eventData.Exception is PostgresException { SqlState: PostgresErrorCodes.ReadOnlySqlTransaction })
            pool.Clear();
    }

    public override Task CommandFailedAsync(
        DbCommand command, CommandErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        CommandFailed(command, eventData);
        return Task.CompletedTask;
    }
}
