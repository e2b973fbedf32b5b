using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using BitFaster.Caching;
using BitFaster.Caching.Lfu;
using BitFaster.Caching.Scheduler;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Which pictures there are, and which go for others (W-TinyLFU: those that are asked for seldom). Found from any
/// thread; changed by one at a time, but for <see cref="Remove"/>.
/// </summary>
internal sealed class CacheIndex
{
    // Fewer would not be told apart by how often they are asked for.
    private const int EntriesMin = 128;
    private const int EntriesMax = 1_000_000;

    // The library counts pictures, not bytes: one for so many bytes, so that bytes run out first.
    private const int SmallBytes = 16 * 1024;

    private readonly ICache<UInt128, CacheFileInfo> _entries;
    private readonly ConcurrentQueue<CacheFileInfo> _evicted = new();
    private long _bytes;

    public CacheIndex(long bytesMax)
    {
        _entries = new ConcurrentLfuBuilder<UInt128, CacheFileInfo>()
            .WithCapacity((int)Math.Clamp(bytesMax / SmallBytes, EntriesMin, EntriesMax))
            .WithScheduler(new ForegroundScheduler())
            .WithEvents()
            .Build();
        _entries.Events.Value!.ItemRemoved += (_, removed) => _evicted.Enqueue(removed.Value!);
        _entries.Events.Value!.ItemUpdated += (_, updated) => _evicted.Enqueue(updated.OldValue!);
    }

    /// <summary>Bytes of all whose files are there.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>All that can be found.</summary>
    public IEnumerable<CacheFileInfo> All => _entries.Select(each => each.Value);

    /// <summary>Finds one.</summary>
    public bool TryFind(UInt128 key, [MaybeNullWhen(false)] out CacheFileInfo stored) =>
        _entries.TryGet(key, out stored);

    /// <summary>Adds one whose file is there, in the place of an older one: at any time one of them is found.</summary>
    public void Add(CacheFileInfo stored)
    {
        Interlocked.Add(ref _bytes, stored.Bytes);
        _entries.AddOrUpdate(stored.Key, stored);
    }

    /// <summary>It is found no more, and its file is to be deleted.</summary>
    public void Remove(CacheFileInfo stored) =>
        _entries.TryRemove(new KeyValuePair<UInt128, CacheFileInfo>(stored.Key, stored));

    /// <summary>Lets the one go that is needed least; false: there is none.</summary>
    public bool Trim()
    {
        _entries.Policy.Eviction.Value!.Trim(1);
        return !_evicted.IsEmpty;
    }

    /// <summary>Deletes the files of those that are found no more.</summary>
    /// <param name="delete">Does it; what it throws leaves the file to the next time.</param>
    public void DeleteEvicted(Action<CacheFileInfo> delete)
    {
        while (_evicted.TryPeek(out var stored))
        {
            delete(stored);
            _evicted.TryDequeue(out _);
            Interlocked.Add(ref _bytes, -stored.Bytes);
        }
    }
}
