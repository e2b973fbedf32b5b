namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Pictures on their way to the disk: who asks meanwhile has them, and nobody makes them a second time. Safe for any
/// number of threads.
/// </summary>
internal sealed class PendingCacheWrites
{
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, CacheEntry> _pictures = [];
    private int _count;

    /// <summary>Has one found, in the place of an older one.</summary>
    /// <param name="key">Its hash.</param>
    /// <param name="picture">Valid until it is removed.</param>
    public void Add(UInt128 key, CacheEntry picture)
    {
        lock (_lock)
        {
            _pictures[key] = picture;
            _count = _pictures.Count;
        }
    }

    /// <summary>It is found no more.</summary>
    public void Remove(UInt128 key, CacheEntry picture)
    {
        lock (_lock)
        {
            if (_pictures.GetValueOrDefault(key) == picture) _pictures.Remove(key);
            _count = _pictures.Count;
        }
    }

    /// <summary>None is found any more.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _pictures.Clear();
            _count = 0;
        }
    }

    /// <summary>One for a holder more, who disposes it; null: there is none.</summary>
    public CacheEntry? Find(UInt128 key)
    {
        if (Volatile.Read(ref _count) == 0) return null;
        lock (_lock) return _pictures.GetValueOrDefault(key)?.Share();
    }
}
