using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Purges;
using Millrace.Management.Store;

namespace Millrace.Management.Purges;

/// <summary>Reads the purge feed directly from the database.</summary>
internal sealed class DatabasePurgeFeed(
    DatabaseConnector database, PurgeRepository purges, ChangeSignal signal, IOptions<StoreOptions> options,
    TimeProvider time) : IPurgeFeed
{
    public const int PageSize = 1_000;

    public async ValueTask<PurgePage> GetPurgesAsync(
        IdentityReader reader, long after, TimeSpan wait, CancellationToken cancellationToken)
    {
        try
        {
            await purges.CoverLostPurgesAsync(reader.Id, after, cancellationToken);
            var start = time.GetTimestamp();
            while (true)
            {
                var next = signal.Next;
                var page = await database.ReadAsync(db => ReadPageAsync(db, after, cancellationToken));
                var left = wait - time.GetElapsedTime(start);
                if (page.Purges.Count > 0 || left <= TimeSpan.Zero) return page;
                await WaitAsync(next, left, cancellationToken);
            }
        }
        catch (Exception exception) when (exception is ManagementStoreException or InvalidDataException)
        {
            throw new IdentityFeedException(exception.Message, exception);
        }
    }

    private static async Task<PurgePage> ReadPageAsync(ManagementDb db, long after, CancellationToken cancellationToken)
    {
        var rows = await db.Purges.AsNoTracking().Where(row => row.Position > after).OrderBy(row => row.Position)
            .Take(PageSize + 1).ToListAsync(cancellationToken);
        return new([.. rows.Take(PageSize).Select(ToPurge)], rows.Count > PageSize);
    }

    private static CachePurge ToPurge(PurgeRow row) => new(
        row.Position, row.At,
        row.Scope is null
            ? null
            : PurgeScope.Parse(row.Scope) ?? throw new InvalidDataException("A stored purge has an invalid scope."),
        IsLocal: row is { Tenant: PurgeRow.Automatic, Scope: null });

    // Changes made by this process are signaled immediately. Changes made by other replicas are found by polling.
    private async Task WaitAsync(Task next, TimeSpan left, CancellationToken cancellationToken)
    {
        var poll = options.Value.PollInterval;
        await next.WaitAsync(database.IsShared && poll < left ? poll : left, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
    }
}
