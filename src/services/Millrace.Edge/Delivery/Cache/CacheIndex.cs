using System.Collections.Concurrent;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// A map whose entries have a size and purge labels. Eviction follows the SIEVE algorithm: a cursor moves from old
/// entries to new ones, decrements their read counts, and removes the first entry whose count is already zero. Reads
/// take no lock. Thread-safe.
/// </summary>
internal sealed class CacheIndex<TKey, TValue>
    where TKey : notnull
    where TValue : class
{
    private const int ReadsMax = 7;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<TKey, LinkedListNode<Item>> _byKey = new();
    private readonly Dictionary<ulong, HashSet<TKey>> _bySource = [];
    private readonly LinkedList<Item> _byAge = [];
    private LinkedListNode<Item>? _cursor;
    private long _bytes;

    /// <summary>The total size of the entries.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>The hashes of the tenants that have entries.</summary>
    public IEnumerable<ulong> Tenants => _byKey.Select(pair => pair.Value.Value.Labels.Tenant).Distinct();

    public bool ContainsSource(ulong source)
    {
        lock (_lock) return _bySource.ContainsKey(source);
    }

    public TValue? Find(TKey key)
    {
        if (!_byKey.TryGetValue(key, out var node)) return null;
        if (node.Value.Reads < ReadsMax) node.Value.Reads++;
        return node.Value.Value;
    }

    /// <summary>Adds or replaces an entry. A concurrent read finds either the old value or the new one.</summary>
    public void Set(TKey key, TValue value, CacheLabels labels, long bytes)
    {
        lock (_lock)
        {
            var old = _byKey.GetValueOrDefault(key);
            _byKey[key] = _byAge.AddLast(new Item(key, value, labels, bytes) { Reads = old?.Value.Reads ?? 0 });
            if (old is not null) Unlink(old);
            if (!_bySource.TryGetValue(labels.Source, out var keys)) _bySource[labels.Source] = keys = [];
            keys.Add(key);
            Interlocked.Add(ref _bytes, bytes);
        }
    }

    /// <summary>Removes an entry.</summary>
    /// <param name="expected">If not null, the entry is removed only if it still has this value.</param>
    public void Remove(TKey key, TValue? expected = null)
    {
        lock (_lock)
        {
            if (_byKey.TryGetValue(key, out var node) && (expected is null || node.Value.Value == expected))
                Remove(node);
        }
    }

    /// <summary>
    /// Removes the matching entries and returns their keys. Only a filter without a source scans them all.
    /// </summary>
    public IReadOnlyList<TKey> Purge(IPurgeFilter filter)
    {
        var candidates = filter.Sources.Count == 0 ? _byKey.Select(pair => pair.Value) : FindBySource(filter.Sources);
        List<Item> matches = [.. candidates.Select(node => node.Value).Where(item => filter.Matches(item.Labels))];
        foreach (var item in matches) Remove(item.Key, item.Value);
        return [.. matches.Select(item => item.Key)];
    }

    /// <summary>Evicts entries until their total size is at most <paramref name="bytesMax"/> or none is left.</summary>
    public void Trim(long bytesMax)
    {
        lock (_lock)
        {
            while (_bytes > bytesMax && (_cursor ?? _byAge.First) is { } node)
            {
                _cursor = node.Next;
                if (node.Value.Reads > 0) node.Value.Reads--;
                else Remove(node);
            }
        }
    }

    private List<LinkedListNode<Item>> FindBySource(IReadOnlyList<ulong> sources)
    {
        lock (_lock)
        {
            return [.. sources.SelectMany(source => _bySource.GetValueOrDefault(source) ?? []).Select(
                key => _byKey[key])];
        }
    }

    private void Remove(LinkedListNode<Item> node)
    {
        _byKey.TryRemove(node.Value.Key, out _);
        Unlink(node);
    }

    private void Unlink(LinkedListNode<Item> node)
    {
        var item = node.Value;
        if (_cursor == node) _cursor = node.Next;
        _byAge.Remove(node);
        var keys = _bySource[item.Labels.Source];
        if (keys.Remove(item.Key) && keys.Count == 0) _bySource.Remove(item.Labels.Source);
        Interlocked.Add(ref _bytes, -item.Bytes);
    }

    private sealed record Item(TKey Key, TValue Value, CacheLabels Labels, long Bytes)
    {
        /// <summary>An approximate count, because concurrent updates are not synchronized.</summary>
        public int Reads { get; set; }
    }
}
