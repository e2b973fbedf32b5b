namespace Millrace.Edge.Delivery.PurgeState;

/// <summary>
/// Records purges in order, so that work that started before a purge cannot store its result afterward. The log is a
/// linked list that references only its last node, so a purge is forgotten once no lease precedes it. Thread-safe.
/// </summary>
internal sealed class PurgeLog
{
    private readonly Lock _lock = new();
    private volatile PurgeMark _last = new(null);

    /// <summary>Starts work on an entry. Call this method before reading the cache or the source.</summary>
    public CacheLease Begin(UInt128 key, CacheLabels labels, long purgePosition = 0) =>
        new(key, labels, _last) { PurgePosition = purgePosition };

    public void Add(IPurgeFilter filter)
    {
        lock (_lock) _last = _last.Append(filter);
    }

    /// <summary>Runs a short action unless the lease is revoked. No purge can start while the action runs.</summary>
    public bool TryCommit(CacheLease lease, Action store)
    {
        lock (_lock)
        {
            if (lease.IsRevoked) return false;
            store();
            return true;
        }
    }
}

/// <summary>A position in the <see cref="PurgeLog"/>.</summary>
internal sealed class PurgeMark(IPurgeFilter? filter)
{
    private readonly IPurgeFilter? _filter = filter;
    private volatile PurgeMark? _next;

    /// <summary>Returns whether any purge after this position matches the labels.</summary>
    public bool WasPurged(CacheLabels labels)
    {
        for (var mark = _next; mark is not null; mark = mark._next)
        {
            if (mark._filter!.Matches(labels)) return true;
        }
        return false;
    }

    public PurgeMark Append(IPurgeFilter next) => _next = new PurgeMark(next);
}

/// <summary>Permission to store one cache entry. A matching purge revokes the permission.</summary>
internal sealed record CacheLease(UInt128 Key, CacheLabels Labels, PurgeMark Since)
{
    /// <summary>The <see cref="PurgeHistory.Position"/> when the work started.</summary>
    public long PurgePosition { get; init; }

    public bool IsRevoked => Since.WasPurged(Labels);
}
