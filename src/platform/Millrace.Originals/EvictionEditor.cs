namespace Millrace.Originals;

/// <summary>Prepares the <see cref="EvictionRecords"/> of a new commit in memory. Not thread-safe.</summary>
internal sealed class EvictionEditor(CommitDraft draft, IndexTree tree, EvictionRecords basis)
{
    /// <summary>The maximum number of records, which keeps them below about 40 MB.</summary>
    public const int RecordsMax = 100_000;

    private readonly TreeEditor _items = new(draft, tree, basis.Root);
    private long _count = basis.Count;
    private string? _lastDropped = basis.LastDropped;

    public bool HasChanges => !ReferenceEquals(_items.Root, basis.Root);

    /// <param name="item">A result of <see cref="TrashedOriginal.ToItem"/>.</param>
    public async Task AddAsync(StoredOriginal item, CancellationToken cancellationToken)
    {
        if (await _items.FindAsync(item.Path, cancellationToken) is not null) return;
        await _items.SetAsync(item.Path, item, cancellationToken);
        if (++_count <= RecordsMax) return;
        var oldest = _items.Root.GetFirstPath();
        await RemoveAsync(oldest, cancellationToken);
        if (string.CompareOrdinal(oldest, _lastDropped) > 0) _lastDropped = oldest;
    }

    /// <summary>Removes a record. Returns false if there is no such record.</summary>
    public async Task<bool> RemoveAsync(string id, CancellationToken cancellationToken)
    {
        if (await _items.FindAsync(id, cancellationToken) is null) return false;
        await _items.SetAsync(id, null, cancellationToken);
        _count--;
        return true;
    }

    /// <summary>Removes the oldest records if they have expired, and returns their number.</summary>
    public async Task<int> ExpireAsync(Func<DateTimeOffset, bool> hasExpired, CancellationToken cancellationToken)
    {
        if (_lastDropped is not null && hasExpired(TrashedOriginal.GetTime(_lastDropped))) _lastDropped = null;
        var removed = 0;
        while (removed < TrashEditor.RemovalsMax && TrashedOriginal.GetFirstTime(_items.Root) is { } time
            && hasExpired(time))
        {
            await RemoveAsync(_items.Root.GetFirstPath(), cancellationToken);
            removed++;
        }
        return removed;
    }

    public EvictionRecords? Build() => _count == 0 ? null : new(_count, _items.Root, _lastDropped);
}
