namespace Millrace.Core.Originals;

/// <summary>Prepares the trash of a new commit in memory. Not thread-safe.</summary>
/// <param name="entries">The editor of the state's tree.</param>
/// <param name="live">The editor of the same commit's originals.</param>
internal sealed class TrashEditor(CommitDraft draft, TrashState state, TreeEditor entries, TreeEditor live)
{
    /// <summary>The maximum number of entries that <see cref="RemoveOldestAsync"/> removes.</summary>
    public const int RemovalsMax = 2_000;

    private int _added;

    public TimeSpan Keep { get; set; } = state.Keep;

    public long Count { get; private set; } = state.Count;

    public long Bytes { get; private set; } = state.Bytes;

    /// <summary>The limit to apply after all changes of the commit, or null if none has added an entry.</summary>
    public GarbageLimit? Limit { get; set; }

    /// <summary>The number of entries that this commit removes.</summary>
    public int Removed { get; private set; }

    public bool HasChanges => Keep != state.Keep || !ReferenceEquals(entries.Root, state.Root);

    public Task AddAsync(StoredOriginal original, bool isReplaced, CancellationToken cancellationToken) => TryAddAsync(
        new(TrashedOriginal.CreateId(draft.Now, draft.Basis.Number + 1, _added++), isReplaced, original),
        cancellationToken);

    /// <summary>Adds an entry. Returns false if its ID exists.</summary>
    public async Task<bool> TryAddAsync(TrashedOriginal entry, CancellationToken cancellationToken)
    {
        if (await entries.FindAsync(entry.Id, cancellationToken) is not null) return false;
        await entries.SetAsync(entry.Id, entry.ToItem(), cancellationToken);
        (Count, Bytes) = (Count + 1, Bytes + entry.Original.Bytes);
        return true;
    }

    /// <summary>Removes an entry and discards its file. Returns false if there is no such entry.</summary>
    /// <param name="releaseAge">The age from which the file is deleted without waiting for the sweep, or null.</param>
    public async Task<bool> RemoveAsync(string id, TimeSpan? releaseAge, CancellationToken cancellationToken)
    {
        if (await entries.FindAsync(id, cancellationToken) is not { } item) return false;
        var entry = TrashedOriginal.FromItem(item);
        await entries.SetAsync(id, null, cancellationToken);
        (Count, Bytes, Removed) = (Count - 1, Bytes - item.Bytes, Removed + 1);

        // A state that was found through its marker might not belong to this index, for example after a restore.
        if ((await live.FindAsync(entry.Original.Path, cancellationToken))?.Version == item.Version) return true;
        var (file, isReleased) =
            (OriginalKeys.Content(draft.Tenant, item.Version), draft.Now - entry.DeletedAt >= releaseAge);
        draft.Discard(file, isReleased ? 0 : item.Bytes);
        if (isReleased) draft.Released.Add(file);
        return true;
    }

    /// <summary>Removes the oldest entry for as long as a condition holds for the time of its deletion.</summary>
    public async Task RemoveOldestAsync(
        Func<DateTimeOffset, bool> condition, TimeSpan? releaseAge, CancellationToken cancellationToken)
    {
        for (var i = 0; i < RemovalsMax && Count > 0; i++)
        {
            var id = entries.Root.GetFirstPath();
            if (!condition(TrashedOriginal.GetTime(id))) return;
            await RemoveAsync(id, releaseAge, cancellationToken);
        }
    }

    public TrashState Build()
    {
        if (state.Name.Length > 0)
        {
            draft.Discard(OriginalKeys.Node(draft.Tenant, state.Name), state.Root.EstimateBytes());
            draft.Discard(state.GetMarker(draft.Tenant));
        }
        return new(draft.CreateName(), Keep, Count, Bytes, entries.Root);
    }
}
