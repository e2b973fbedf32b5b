using Microsoft.Data.Sqlite;
using Millrace.Contracts.Tickets;
using Millrace.Core.Tickets;
using Millrace.Queue.Sqlite;

namespace Millrace.Queue.Tests.Sqlite;

public sealed class SqliteTicketQueueContractTests : TicketQueueContract
{
    private readonly QueueDirectory _folder = new();

    public override async ValueTask DisposeAsync()
    {
        await _folder.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    protected override async ValueTask<ITicketQueue> CreateAsync(int ticketsMax = DefaultCapacity)
    {
        _folder.Options = _folder.Options with { MemoryTicketsMax = ticketsMax, DiskTicketsMax = ticketsMax };
        return await _folder.OpenQueueAsync();
    }

    protected override async ValueTask<ITicketQueue> ReopenAsync(ITicketQueue queue)
    {
        await ((SqliteTicketQueue)queue).DisposeAsync();
        return await _folder.OpenQueueAsync();
    }

    protected override async ValueTask<IAsyncDisposable> StallAsync(ITicketQueue queue)
    {
        var connection = QueueDirectory.Connect(_folder.QueueFile);
        var transaction = await connection.BeginTransactionAsync();
        return new Stall(connection, (SqliteTransaction)transaction);
    }

    /// <summary>Holds the database write lock from another connection.</summary>
    private sealed class Stall(SqliteConnection connection, SqliteTransaction transaction) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await transaction.DisposeAsync();
            await connection.DisposeAsync();
        }
    }
}
