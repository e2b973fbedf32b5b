using Millrace.Drills.History;
using Millrace.Drills.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.Erasure;

/// <summary>Compares the bucket, the caches and the API with what should exist. Not thread-safe.</summary>
internal sealed class ErasureAudit(
    DrillContext context, MarketplaceClient client, TraceSearch search, CancellationToken cancellationToken)
{
    private const int CacheAttemptsMax = 20;
    private const string SharedCache = "pictures/";

    /// <summary>
    /// Caches the portrait and the share card on every edge and in the shared cache, and proves that the search finds
    /// all of a seller's data. Otherwise, finding nothing after the erasure would mean nothing.
    /// </summary>
    /// <exception cref="InvalidOperationException">The search does not find something.</exception>
    public async Task PrepareAsync(Seller seller)
    {
        await CacheEverywhereAsync(seller, "f:jpg", seller.Portrait);
        await CacheEverywhereAsync(seller, $"{seller.CardOptions}/f:jpg", seller.Backdrop);
        if (await FindMissingAsync(seller.Stored) is [var missing, ..])
            throw new InvalidOperationException($"Before its erasure, {missing}.");
    }

    /// <summary>Returns what the bucket and the caches on the disks contain of a folder.</summary>
    public async Task<List<string>> FindTracesAsync(Seller seller)
    {
        var found = await search.FindAsync([.. seller.Stored, .. seller.Transient], cancellationToken);
        return found.ConvertAll(trace => trace.ToString());
    }

    /// <summary>Returns everything that is left of an erased folder.</summary>
    public async Task<List<string>> FindRemainsAsync(Seller seller)
    {
        var remains = await FindTracesAsync(seller);

        // The responses also cover the caches in memory.
        foreach (var (path, edge) in seller.Responses.Keys.SelectMany(_ => client.Edges, (path, edge) => (path, edge)))
        {
            var reply = await client.SendAsync(edge, HttpMethod.Get, path);
            if (reply.Status is < 400 or >= 500) remains.Add($"{edge.Authority} responds to {path} with {reply}");
        }
        return remains;
    }

    /// <summary>Returns everything that has been lost of a folder that nobody has erased.</summary>
    public async Task<List<string>> FindLossesAsync(Seller seller)
    {
        var losses = await FindMissingAsync(seller.Stored);
        foreach (var (path, content) in seller.Responses) losses.AddRange(await CompareAsync(path, content));
        var heard = context.History.Entries
            .Where(entry => entry.F == Operation.Stored && entry.Tenant == client.Tenant).Select(entry => entry.Key);
        losses.AddRange(seller.Events.Except(heard).Select(path => $"the event of {path} has not arrived"));
        return losses;
    }

    /// <summary>Returns a loss unless the API responds with the content.</summary>
    public async Task<List<string>> CompareAsync(string path, byte[] content)
    {
        try
        {
            return (await client.GetAsync(path)).Body.SequenceEqual(content) ? [] : [$"{path} has changed"];
        }
        catch (HttpRequestException exception)
        {
            return [exception.Message];
        }
    }

    private async Task<List<string>> FindMissingAsync(List<DataTrace> traces)
    {
        var found = await search.FindAsync(traces, cancellationToken);
        var inBucket = found.Where(each => each.Place == TraceSearch.Bucket).Select(each => each.Trace);
        return [.. traces.Except(inBucket).Select(trace => $"{trace.Name} is not in the bucket")];
    }

    // An edge skips the shared cache while the store is slow, and does not write a result later.
    private async Task CacheEverywhereAsync(Seller seller, string options, string original)
    {
        for (var attempt = 0; attempt < CacheAttemptsMax; attempt++)
        {
            var width = FormattableString.Invariant($"w:{127 - attempt}");
            var trace = await seller.ViewEverywhereAsync($"{width}/{options}", original);
            await context.WaitAsync(2, cancellationToken);
            var places = (await search.FindAsync([trace], cancellationToken))
                .Where(IsCache).DistinctBy(found => found.Place);
            if (places.Count() == client.Edges.Count + 1) return;
        }
        throw new InvalidOperationException($"No result of {original} has reached every cache.");

        static bool IsCache(FoundTrace found) =>
            found.Place != TraceSearch.Bucket || found.File.StartsWith(SharedCache, StringComparison.Ordinal);
    }
}
