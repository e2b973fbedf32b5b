using System.Runtime.CompilerServices;
using Millrace.Core.Buffers;
using Millrace.Core.Objects;
using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Reads and stores the states of trashes. Thread-safe.</summary>
internal sealed class TrashIndex(IObjectStore store, CommitLog log, IndexTree tree)
{
    private static readonly long CacheBytesMax = ProcessMemory.Limit(16L << 20, divisor: 64);
    private const int RecentCommitsMax = 16;

    private readonly GenerationCache<TrashState> _states = new(CacheBytesMax, state => state.EstimateBytes());

    /// <summary>Returns the trash that belongs to a commit.</summary>
    public async ValueTask<TrashState> ReadAsync(string tenant, IndexCommit commit, CancellationToken cancellationToken)
    {
        if (commit.Number == 0) return TrashState.None;
        var name = commit.Trash ?? await FindNameAsync(tenant, commit.Number, cancellationToken);
        if (name.Length == 0) return TrashState.None;
        if (_states.Find(name) is { } cached) return cached;
        var key = OriginalKeys.Node(tenant, name);
        var state = await store.ReadJsonAsync(key, IndexJson.Default.TrashState, cancellationToken)
            ?? throw IndexObjects.Missing(key);
        _states.Set(name, state);
        return state;
    }

    /// <summary>Stores a state before its marker, so a marker without a state is always outdated.</summary>
    public async Task WriteAsync(string tenant, TrashState state, CancellationToken cancellationToken)
    {
        await store.WriteJsonAsync(
            OriginalKeys.Node(tenant, state.Name), state, IndexJson.Default.TrashState, PutMode.Create,
            cancellationToken);
        await store.PutAsync(state.GetMarker(tenant), Stream.Null, 0, PutMode.Create, cancellationToken);
        _states.Set(state.Name, state);
    }

    public async Task<TrashPage> ListAsync(
        string tenant, TrashState state, TrashQuery query, CancellationToken cancellationToken)
    {
        var page = new TrashPage([], null, state.Keep, state.Count, state.Bytes);
        var (entries, examined, last) = (new List<TrashedOriginal>(), 0, "");
        var prefix = OriginalPath.Normalize(query.Prefix);
        await foreach (var entry in ListEntriesAsync(tenant, state, query, cancellationToken))
        {
            if (entries.Count == query.Limit || ++examined > OriginalQuery.ExaminedMax)
                return page with { Entries = entries, Next = last };
            last = entry.Id;
            if (OriginalPath.Normalize(entry.Original.Path).StartsWith(prefix, StringComparison.Ordinal))
                entries.Add(entry);
        }
        return page with { Entries = entries };
    }

    /// <summary>
    /// Returns whether a file that leaves the trash can be deleted immediately. The running backup of a bucket may
    /// still need it.
    /// </summary>
    public bool CanRelease(GarbageLimit? limit) => limit is not null && (limit.BytesMax ?? store.FreeBytes) is not null;

    // Merges the entries and the eviction records, which are sorted alike.
    private async IAsyncEnumerable<TrashedOriginal> ListEntriesAsync(
        string tenant, TrashState state, TrashQuery query, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var records = query.IncludesEvicted ? state.Evicted?.Root : null;
        await using var evicted = ListItemsAsync(tenant, records ?? IndexNode.Empty, query, cancellationToken)
            .Select(item => TrashedOriginal.FromItem(item) with { IsEvicted = true })
            .GetAsyncEnumerator(cancellationToken);
        var hasEvicted = await evicted.MoveNextAsync();
        var direction = query.IsOldestFirst ? 1 : -1;
        await foreach (var item in ListItemsAsync(tenant, state.Root, query, cancellationToken))
        {
            while (hasEvicted && direction * string.CompareOrdinal(evicted.Current.Id, item.Path) < 0)
            {
                yield return evicted.Current;
                hasEvicted = await evicted.MoveNextAsync();
            }
            yield return TrashedOriginal.FromItem(item);
        }
        for (; hasEvicted; hasEvicted = await evicted.MoveNextAsync()) yield return evicted.Current;
    }

    private IAsyncEnumerable<StoredOriginal> ListItemsAsync(
        string tenant, IndexNode root, TrashQuery query, CancellationToken cancellationToken)
    {
        // The tilde follows all digits of an ID.
        string[] starts = [query.Since is { } since ? TrashedOriginal.GetIdPrefix(since) : "", query.Id ?? ""];
        string[] ends = [query.Until is { } until ? TrashedOriginal.GetIdPrefix(until) + '~' : "~", query.Id + '~'];
        if (query is { After: { } newest, IsOldestFirst: true }) starts = [.. starts, newest + '~'];
        if (query is { After: { } oldest, IsOldestFirst: false }) ends = [.. ends, oldest];
        var (start, end) = (starts.Max(StringComparer.Ordinal)!, ends.Min(StringComparer.Ordinal)!);
        var items = query.IsOldestFirst
            ? tree.ListAsync(tenant, root, start, cancellationToken)
            : tree.ListBackwardAsync(tenant, root, end, cancellationToken);
        return items.TakeWhile(
            item => string.CompareOrdinal(item.Path, start) >= 0 && string.CompareOrdinal(item.Path, end) < 0);
    }

    // Release 0.4 drops the name from the commit, but leaves the trash's objects alone. Recent commits are read first,
    // because a listing can lack recent markers.
    private async Task<string> FindNameAsync(string tenant, long latest, CancellationToken cancellationToken)
    {
        for (var number = latest - 1; number > Math.Max(0, latest - RecentCommitsMax); number--)
        {
            if (await log.ReadAsync(tenant, number, cancellationToken) is not { } commit) break;
            if (commit.Trash is { } name) return name;
        }
        var keys = store.ListAsync(OriginalKeys.GetTrashPrefix(tenant), null, cancellationToken)
            .Select(head => head.Key).Where(key => OriginalKeys.ParseNumber(key) <= latest).Reverse();
        await foreach (var key in keys)
        {
            if (TrashMarker.Parse(key) is not { Name: var name }) continue;

            // The sweep of every release deletes the nodes of failed attempts before it deletes the commit.
            var commit = await log.ReadAsync(tenant, OriginalKeys.ParseNumber(key), cancellationToken);
            var isCommitted = commit is not null
                ? commit.Trash == name
                : await store.HeadAsync(OriginalKeys.Node(tenant, name), cancellationToken) is not null;
            if (isCommitted) return name;
        }
        return TrashState.None.Name;
    }
}
