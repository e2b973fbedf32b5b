using System.Data.Common;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Millrace.Management.Store;
using Millrace.Web.Health;

namespace Millrace.Management.Serving;

/// <summary>Checks whether the management service is ready to receive traffic.</summary>
internal sealed class ManagementReadiness(DatabaseConnector database, Draining draining, TimeProvider time)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(2);

    public async Task HandleAsync(HttpContext context) =>
        await HealthEndpoints.WriteReadinessAsync(context, await FindNotReadyReasonAsync(context));

    private async Task<string?> FindNotReadyReasonAsync(HttpContext context)
    {
        if (draining.IsDraining) return "The server is shutting down.";
        if (HealthEndpoints.IsLocalScope(context.Request)) return null;
        return await IsDatabaseReachableAsync(context.RequestAborted) ? null : "The database is not responding.";
    }

    private async Task<bool> IsDatabaseReachableAsync(CancellationToken cancellationToken)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeLimit.Token, cancellationToken);
        try
        {
            await using var db = database.Open();
            return await db.Counter.AnyAsync(either.Token);
        }
        catch (Exception exception) when (exception is DbException or TimeoutException
            or InvalidOperationException { InnerException: DbException })
        {
            return false;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
