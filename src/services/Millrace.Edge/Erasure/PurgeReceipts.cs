using System.Text;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Millrace.Core.Identity;
using Millrace.Core.Objects;
using Millrace.Edge.Admission;
using Millrace.Edge.Delivery.Purges;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Tells an erasure whether all running edges of the region have applied a purge. While there are several edges, each
/// stores the position of its last purge in the object store.
/// </summary>
/// <param name="reader">This edge's name in the feed, or null in open mode, which has only one cache.</param>
internal sealed partial class PurgeReceipts(
    IObjectStore store, PurgeFollower follower, LiveEdges countEdges, TimeProvider time, ILogger<PurgeReceipts> log,
    IdentityReader? reader = null) : BackgroundService
{
    public const string Prefix = "picture-purges/receipts/";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(30);

    // A running edge renews its receipt, so that those of stopped edges can be deleted.
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromHours(1);
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    /// <exception cref="ObjectStoreException">The store failed.</exception>
    public async Task<bool> AreCompleteAsync(long position, CancellationToken cancellationToken)
    {
        var missing = countEdges() - 1;
        if (missing == 0) return true;
        await foreach (var head in store.ListAsync(Prefix, null, cancellationToken))
        {
            if (head.Key != GetKey() && await ReadAsync(head.Key, cancellationToken) >= position) missing--;
        }
        return missing <= 0;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (reader is null) return;
        var written = 0L;
        var writtenAt = time.GetUtcNow();
        using var timer = new PeriodicTimer(Interval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var applied = follower.Applied;
            var isDue = applied != written || time.GetUtcNow() - writtenAt > RenewalInterval;
            if (!isDue || countEdges() < 2) continue;
            if (await TryWriteAsync(applied, stoppingToken)) (written, writtenAt) = (applied, time.GetUtcNow());
            else await Task.Delay(RetryDelay, time, stoppingToken);
        }
    }

    private async Task<bool> TryWriteAsync(long position, CancellationToken stopping)
    {
        try
        {
            var text = Encoding.ASCII.GetBytes(PurgePositionFile.Format(position));
            await store.PutAsync(GetKey(), text, PutMode.Replace, stopping);
            await foreach (var head in store.ListAsync(Prefix, null, stopping))
            {
                if (time.GetUtcNow() - head.ModifiedAt > Lifetime) await store.DeleteAsync(head.Key, stopping);
            }
            return true;
        }
        catch (IOException exception)
        {
            LogFailed(exception.Message);
            return false;
        }
    }

    private async Task<long?> ReadAsync(ObjectKey key, CancellationToken cancellationToken)
    {
        await using var found = await store.GetAsync(key, null, cancellationToken);
        if (found is null) return null;
        using var text = new StreamReader(found.Content);
        return PurgePositionFile.Parse(await text.ReadToEndAsync(cancellationToken));
    }

    private ObjectKey GetKey() => ObjectKey.Parse(Prefix + reader!.Id);

    [LoggerMessage(3187, LogLevel.Warning,
        "Cannot record which purges this edge has applied, so erasures wait. Retrying. {Reason}")]
    private partial void LogFailed(string reason);
}
