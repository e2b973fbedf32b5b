using Millrace.Core.Objects;

namespace Millrace.Core.Originals;

/// <summary>Reads and stores the states of trashes, and computes their bounds. Thread-safe.</summary>
internal sealed class TrashIndex(IObjectStore store, CommitLog log, IndexTree tree)
{
    private const long CacheBytesMax = 16L << 20;
    private const int RecentCommitsMax = 16;

    private readonly GenerationCache<TrashState> _states = new(CacheBytesMax, state => state.Root.EstimateBytes());

    /// <summary>Returns the trash that belongs to a commit.</summary>
    public async ValueTask<TrashState> ReadAsync(string tenant, IndexCommit commit, CancellationToken cancellationToken)
    {
        if (commit.Number == 0) return TrashState.New;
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
        await foreach (var item in ListItemsAsync(tenant, state.Root, query, cancellationToken))
        {
            if (entries.Count == query.Limit || ++examined > OriginalQuery.ExaminedMax)
                return page with { Entries = entries, Next = last };
            last = item.Path;
            if (OriginalPath.Normalize(item.Trashed!.Path).StartsWith(prefix, StringComparison.Ordinal))
                entries.Add(TrashedOriginal.FromItem(item));
        }
        return page with { Entries = entries };
    }

    /// <summary>
    /// Returns the age from which a file that leaves the trash can be deleted immediately, or null in a bucket, whose
    /// running backup may still need the file.
    /// </summary>
    public TimeSpan? GetReleaseAge(GarbageLimit? limit) =>
        limit?.BytesMax is null && store.FreeBytes is null ? null : limit?.Grace;

    /// <summary>Returns the size to which a trash must shrink.</summary>
    /// <param name="stored">The tenant's stored bytes after the new commit, and their peak during it.</param>
    public async Task<long> GetBytesMaxAsync(
        CommitDraft draft, TrashEditor trash, GarbageLimit limit, (long Bytes, long Peak) stored,
        CancellationToken cancellationToken)
    {
        var fitting = Math.Max(0, trash.Bytes - GarbageLimit.GetShortfall(store));
        if (limit.BytesMax is { } configured) return Math.Min(fitting, Math.Max(configured, stored.Bytes));

        // A small tenant can undo several replacements. The index counts too, because tiny files are smaller than it.
        var peak = Math.Max(GarbageLimit.BytesDefault - (trash.Count * IndexNode.ItemBytes), stored.Peak);
        if (fitting <= peak) return fitting;
        var history = new StoredBytes(0, 0, await log.ReadDaysAsync(draft.Tenant, draft.Basis, cancellationToken));
        var first = DateOnly.FromDateTime((draft.Now - trash.Keep).UtcDateTime);
        var peaks = history.Days.Where(day => day.Day > first).Select(day => day.Peak);
        return Math.Min(fitting, peaks.Append(history.GetPeak(first)).Append(peak).Max());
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
