using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>The entries that are waiting to be written to disk, which requests can already use. Thread-safe.</summary>
internal sealed class PendingCacheWrites
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, (CacheLease Lease, CacheEntry Entry)> _entries = [];

    /// <summary>Adds or replaces an entry. The entry must remain valid until it is removed.</summary>
    public void Add(CacheLease lease, CacheEntry entry)
    {
        lock (_lock) _entries[lease.Key] = (lease, entry);
    }

    /// <summary>Removes an entry, unless it has been replaced.</summary>
    public void Remove(UInt128 key, CacheEntry entry)
    {
        lock (_lock)
        {
            if (ReferenceEquals(_entries.GetValueOrDefault(key).Entry, entry)) _entries.Remove(key);
        }
    }

    /// <summary>Returns the entry, which the caller must dispose, or null if it is absent or has been purged.</summary>
    public CacheEntry? Find(UInt128 key)
    {
        lock (_lock)
            return _entries.TryGetValue(key, out var write) && !write.Lease.IsRevoked ? write.Entry.Share() : null;
    }
}
