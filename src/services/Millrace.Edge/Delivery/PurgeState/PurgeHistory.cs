using Millrace.Core.Purges;

namespace Millrace.Edge.Delivery.PurgeState;

/// <summary>
/// The purges that this edge has read from the feed. An entry in the shared cache records the position that its writer
/// had reached before fetching the source, and is outdated if a later purge matches it. Thread-safe.
/// </summary>
internal sealed class PurgeHistory
{
    private readonly Lock _lock = new();
    private PurgeTable _table = new();
    private long _position;
    private long _missingUpTo;

    /// <summary>The position of the latest known purge, or 0 if there is none.</summary>
    public long Position => Volatile.Read(ref _position);

    /// <summary>
    /// The position up to which purges have not been loaded, or 0 if the history is complete. Any entry from before
    /// this position counts as purged.
    /// </summary>
    public long MissingUpTo => Volatile.Read(ref _missingUpTo);

    /// <summary>Discards the history. The purges up to the position are missing until <see cref="Complete"/>.</summary>
    public void Reset(long position)
    {
        lock (_lock) (_table, _missingUpTo, _position) = (new(), position, Math.Max(_position, position));
    }

    public void Add(IReadOnlyList<CachePurge> purges)
    {
        // Each lock is short, because requests wait for it.
        foreach (var part in purges.Chunk(1_000))
        {
            lock (_lock)
            {
                _table.Add(part.Where(purge => !purge.IsLocal));
                _position = Math.Max(_position, part[^1].Position);
            }
        }
    }

    /// <summary>Records that the missing purges have been added.</summary>
    public void Complete()
    {
        lock (_lock) _missingUpTo = 0;
    }

    /// <summary>Returns whether an entry that was created at the given position may have been purged since.</summary>
    public bool IsPurged(CacheLabels labels, long position)
    {
        lock (_lock) return position < Math.Max(_missingUpTo, _table.FindLatest(labels));
    }
}
