using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Core.Purges;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Purges;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Originals;

namespace Millrace.Edge.Erasure;

/// <summary>
/// Deletes the cached results of originals from every edge of the region and from the shared cache, and waits until
/// they are gone. Methods return what the erasure must still wait for, or null if they are done. Thread-safe.
/// </summary>
/// <param name="feed">The management service, or null in open mode.</param>
internal sealed class CacheEraser(
    ImageCache cache, PurgeReader purges, PurgeFollower follower, PurgeReceipts receipts, TimeProvider time,
    IOriginalsFeed? feed = null, IdentityReader? reader = null)
{
    private const string Management = "the management service, which is unreachable";
    private const string OtherEdges = "another edge, which has not purged its cache";
    private const string OwnCache = "the cache, which cannot delete files at the moment";

    private const int ConcurrencyMax = 8;
    private const int PollsMax = 20;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>Purges the results of originals. Their files must be gone, so that no edge converts them.</summary>
    public async Task<string?> PurgeAsync(
        string tenant, IEnumerable<StoredOriginal> originals, CancellationToken cancellationToken)
    {
        // A URL can name a path in its decomposed form.
        List<OriginalPurge> all =
        [
            .. from original in originals
               from source in new[] { original.Source, OriginalPath.Decompose(original.Source) }.Distinct()
               select new OriginalPurge(tenant, source, original.CacheTag),
        ];
        try
        {
            if (await PurgeRegionAsync(all, cancellationToken) is { } obstacle) return obstacle;
        }
        catch (IdentityFeedException)
        {
            return Management;
        }

        // The shared cache comes last, because an edge can write to it until it has applied the purge.
        var isPurged = true;
        var options =
            new ParallelOptions { MaxDegreeOfParallelism = ConcurrencyMax, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(all.Select(purge => purge.Source).Distinct(), options, async (source, _) =>
        {
            if (await cache.PurgeAsync(tenant, source, tag: null) is null) isPurged = false;
        });
        return isPurged && await cache.FlushAsync() ? null : OwnCache;
    }

    // This also waits for earlier purges, such as those of a deletion just before the erasure.
    private async Task<string?> PurgeRegionAsync(List<OriginalPurge> all, CancellationToken cancellationToken)
    {
        if (feed is null || reader is null) return null;
        for (var sent = 0; sent < all.Count;)
        {
            OriginalPurge[] next = [.. all.Skip(sent).Take(OriginalsProtocol.PurgesMax)];
            sent += await feed.PurgeAsync(reader, next, cancellationToken);
        }
        var position = follower.Applied;
        PurgePage page;
        do
        {
            page = await purges.ReadAsync(position, TimeSpan.Zero, cancellationToken);
            if (page.Purges.Count == 0) break;
            if (await cache.PurgeLocalAsync(new PurgeBatch(page.Purges)) is null) return OwnCache;
            position = page.Purges[^1].Position;
        }
        while (page.HasMore);
        return await WaitForEdgesAsync(position, cancellationToken) ? null : OtherEdges;
    }

    private async Task<bool> WaitForEdgesAsync(long position, CancellationToken cancellationToken)
    {
        if (position == 0) return true;
        for (var poll = 0; poll < PollsMax; poll++)
        {
            if (await receipts.AreCompleteAsync(position, cancellationToken)) return true;
            await Task.Delay(PollInterval, time, cancellationToken);
        }
        return false;
    }
}
