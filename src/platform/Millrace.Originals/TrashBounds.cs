using Millrace.Core.Objects;

namespace Millrace.Originals;

/// <summary>The size to which a trash must shrink, and why.</summary>
internal readonly record struct TrashBound(long Bytes, EvictionReason Reason);

/// <summary>Computes the bounds of trashes. Thread-safe.</summary>
internal sealed class TrashBounds(IObjectStore store, CommitLog log)
{
    private long _copyingBytes;

    /// <summary>Changes the size of the restores and moves in flight, whose space will soon be free again.</summary>
    public void AddCopying(long bytes) => Interlocked.Add(ref _copyingBytes, bytes);

    /// <param name="stored">The tenant's stored bytes after the new commit, and their peak during it.</param>
    public async Task<TrashBound> GetAsync(
        CommitDraft draft, TrashEditor trash, GarbageLimit limit, (long Bytes, long Peak) stored,
        CancellationToken cancellationToken)
    {
        var fitting = Math.Max(0, trash.Bytes - await GetShortfallAsync(draft, cancellationToken));

        // A small tenant can undo several replacements. The index counts too, because tiny files are smaller than it.
        var allowed = limit.BytesMax is { } configured
            ? Math.Max(configured, stored.Bytes)
            : Math.Max(GarbageLimit.BytesDefault - (trash.Count * IndexNode.ItemBytes), stored.Peak);
        if (limit.BytesMax is null && fitting > allowed)
        {
            var start = GetPeriodStart(draft.Now, trash.Keep, trash.OldestAt);
            var peak = await ReadPeakAsync(draft.Tenant, draft.Basis, trash.ImportedPeak, start, cancellationToken);
            allowed = Math.Max(allowed, peak);
        }
        return fitting <= allowed ? new(fitting, EvictionReason.Disk) : new(allowed, EvictionReason.Limit);
    }

    /// <summary>Returns the time from which peaks count. A clock that is ahead cannot move it past an entry.</summary>
    public static DateTimeOffset GetPeriodStart(DateTimeOffset now, TimeSpan keep, DateTimeOffset? oldestEntry) =>
        oldestEntry < now - keep ? oldestEntry.Value : now - keep;

    /// <summary>Returns a tenant's peak stored bytes since a time.</summary>
    public async Task<long> ReadPeakAsync(
        string tenant, IndexCommit commit, ImportedPeak? imported, DateTimeOffset start,
        CancellationToken cancellationToken)
    {
        var history = new StoredBytes(0, 0, await log.ReadDaysAsync(tenant, commit, cancellationToken));
        var first = DateOnly.FromDateTime(start.UtcDateTime);
        var peaks = history.Days.Where(day => day.Day > first).Select(day => day.Peak);
        return peaks.Append(history.GetPeak(first)).Append(imported?.At >= start ? imported.Bytes : 0).Max();
    }

    // The garbage that remains on a low disk is only seconds old, and is deleted next.
    private async Task<long> GetShortfallAsync(CommitDraft draft, CancellationToken cancellationToken)
    {
        // The copies are read twice, because one can start or end while the disk is measured.
        var copying = Interlocked.Read(ref _copyingBytes);
        var shortfall = GarbageLimit.GetShortfall(store) - Math.Max(copying, Interlocked.Read(ref _copyingBytes));
        if (shortfall <= 0) return 0;
        var garbage = draft.Basis.GarbageBytes - await log.ReadCollectedBytesAsync(draft.Tenant, cancellationToken);
        return Math.Clamp(shortfall - garbage, 0, shortfall);
    }
}
