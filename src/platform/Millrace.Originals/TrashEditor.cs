using Millrace.Core.Originals;

namespace Millrace.Originals;

/// <summary>Prepares the trash of a new commit in memory. Not thread-safe.</summary>
/// <param name="live">The editor of the same commit's originals.</param>
internal sealed class TrashEditor(CommitDraft draft, IndexTree tree, TrashState state, TreeEditor live)
{
    /// <summary>The maximum number of entries that one call expires or evicts.</summary>
    public const int RemovalsMax = 2_000;

    // Limits the search for intermediate versions to the newest entries.
    private const int ExaminedMax = 5_000;

    private readonly TreeEditor _entries = new(draft, tree, state.Root);
    private int _added;

    public EvictionEditor Evicted { get; } = new(draft, tree, state.Evicted ?? EvictionRecords.None);

    public ImportedPeak? ImportedPeak { get; set; } = state.ImportedPeak;

    /// <summary>The time at which the oldest entry was deleted, or null if there is none.</summary>
    public DateTimeOffset? OldestAt => TrashedOriginal.GetFirstTime(_entries.Root);

    public TimeSpan Keep { get; set; } = state.Keep;

    public long Count { get; private set; } = state.Count;

    public long Bytes { get; private set; } = state.Bytes;

    /// <summary>The limit to apply after all changes of the commit, or null if none has added an entry.</summary>
    public GarbageLimit? Limit { get; set; }

    /// <summary>The number of entries that this commit removes.</summary>
    public int Removed { get; private set; }

    public bool HasChanges => Keep != state.Keep || ImportedPeak != state.ImportedPeak || Evicted.HasChanges
        || !ReferenceEquals(_entries.Root, state.Root);

    public Task AddAsync(StoredOriginal original, bool isReplaced, CancellationToken cancellationToken) => TryAddAsync(
        new(TrashedOriginal.CreateId(draft.Now, draft.Basis.Number + 1, _added++), isReplaced, original),
        cancellationToken);

    /// <summary>Adds an entry. Returns false if its ID exists.</summary>
    public async Task<bool> TryAddAsync(TrashedOriginal entry, CancellationToken cancellationToken)
    {
        if (await _entries.FindAsync(entry.Id, cancellationToken) is not null) return false;
        await _entries.SetAsync(entry.Id, entry.ToItem(), cancellationToken);
        (Count, Bytes) = (Count + 1, Bytes + entry.Original.Bytes);
        return true;
    }

    /// <summary>Removes an entry and discards its file. Returns false if there is no such entry.</summary>
    /// <param name="releaseAge">The age from which the file is deleted without waiting for the sweep, or null.</param>
    public async Task<bool> RemoveAsync(string id, TimeSpan? releaseAge, CancellationToken cancellationToken)
    {
        if (await _entries.FindAsync(id, cancellationToken) is not { } item) return false;
        var entry = TrashedOriginal.FromItem(item);
        await _entries.SetAsync(id, null, cancellationToken);
        (Count, Bytes, Removed) = (Count - 1, Bytes - item.Bytes, Removed + 1);

        // A state that was found through its marker might not belong to this index, for example after a restore.
        if ((await live.FindAsync(entry.Original.Path, cancellationToken))?.Version == item.Version) return true;
        var (file, isReleased) =
            (OriginalKeys.Content(draft.Tenant, item.Version), draft.Now - entry.DeletedAt >= releaseAge);
        draft.Discard(file, isReleased ? 0 : item.Bytes);
        if (isReleased) draft.Released.Add(file);
        return true;
    }

    /// <summary>Removes the oldest entries and records if they have expired, and returns their number.</summary>
    public async Task<int> ExpireAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var removed = 0;
        for (; removed < RemovalsMax && OldestAt + Keep <= now; removed++)
            await RemoveAsync(_entries.Root.GetFirstPath(), null, cancellationToken);
        return removed + await Evicted.ExpireAsync(deletedAt => deletedAt + Keep <= now, cancellationToken);
    }

    /// <summary>Evicts intermediate versions, and then the oldest entries, until the rest is within a bound.</summary>
    public async Task EvictAsync(TrashBound bound, TimeSpan? releaseAge, CancellationToken cancellationToken)
    {
        if (Bytes <= bound.Bytes) return;
        var intermediate = await FindIntermediateAsync(cancellationToken);
        var (count, bytesBefore) = (0, Bytes);
        for (; count < RemovalsMax && Bytes > bound.Bytes; count++)
        {
            var id = intermediate.TryDequeue(out var next) ? next : _entries.Root.GetFirstPath();
            await Evicted.AddAsync((await _entries.FindAsync(id, cancellationToken))!, cancellationToken);
            await RemoveAsync(id, releaseAge, cancellationToken);
        }
        draft.Evictions.Add(new(draft.Tenant, count, bytesBefore - Bytes, bound.Reason));
    }

    public TrashState Build()
    {
        if (state.Name.Length > 0)
        {
            draft.Discard(OriginalKeys.Node(draft.Tenant, state.Name), state.EstimateBytes());
            draft.Discard(state.GetMarker(draft.Tenant));
        }
        return new(draft.CreateName(), Keep, Count, Bytes, _entries.Root)
        {
            Evicted = Evicted.Build(),
            ImportedPeak = ImportedPeak,
        };
    }

    // A path's oldest entry undoes a whole series of replacements, and its newest entry undoes the last one.
    private async Task<Queue<string>> FindIntermediateAsync(CancellationToken cancellationToken) => new(
        (await _entries.ListLastAsync(ExaminedMax, cancellationToken))
        .GroupBy(item => item.Trashed!.Path, item => item.Path)
        .SelectMany(ids => ids.Skip(1).SkipLast(1))
        .Order(StringComparer.Ordinal));
}
