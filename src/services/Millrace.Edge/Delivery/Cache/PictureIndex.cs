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
internal sealed class PictureIndex
{
    // Fewer would not be told apart by how often they are asked for.
    private const int PicturesMin = 128;
    private const int PicturesLimit = 1_000_000;

    // The library counts pictures, not bytes: one for so many bytes, so that bytes run out first.
    private const int SmallBytes = 16 * 1024;

    private readonly ICache<UInt128, StoredPicture> _pictures;
    private readonly ConcurrentQueue<StoredPicture> _gone = new();
    private long _bytes;

    public PictureIndex(long bytesMax)
    {
        _pictures = new ConcurrentLfuBuilder<UInt128, StoredPicture>()
            .WithCapacity((int)Math.Clamp(bytesMax / SmallBytes, PicturesMin, PicturesLimit))
            .WithScheduler(new ForegroundScheduler())
            .WithEvents()
            .Build();
        _pictures.Events.Value!.ItemRemoved += (_, removed) => _gone.Enqueue(removed.Value!);
        _pictures.Events.Value!.ItemUpdated += (_, updated) => _gone.Enqueue(updated.OldValue!);
    }

    /// <summary>Bytes of all whose files are there.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>All that can be found.</summary>
    public IEnumerable<StoredPicture> All => _pictures.Select(each => each.Value);

    /// <summary>Finds one.</summary>
    public bool TryFind(UInt128 key, [MaybeNullWhen(false)] out StoredPicture stored) =>
        _pictures.TryGet(key, out stored);

    /// <summary>Adds one whose file is there, in the place of an older one: at any time one of them is found.</summary>
    public void Add(StoredPicture stored)
    {
        Interlocked.Add(ref _bytes, stored.Bytes);
        _pictures.AddOrUpdate(stored.Key, stored);
    }

    /// <summary>It is found no more, and its file is to be deleted.</summary>
    public void Remove(StoredPicture stored) =>
        _pictures.TryRemove(new KeyValuePair<UInt128, StoredPicture>(stored.Key, stored));

    /// <summary>Lets the one go that is needed least; false: there is none.</summary>
    public bool Trim()
    {
        _pictures.Policy.Eviction.Value!.Trim(1);
        return !_gone.IsEmpty;
    }

    /// <summary>Deletes the files of those that are found no more.</summary>
    /// <param name="delete">Does it; what it throws leaves the file to the next time.</param>
    public void DeleteGone(Action<StoredPicture> delete)
    {
        while (_gone.TryPeek(out var stored))
        {
            delete(stored);
            _gone.TryDequeue(out _);
            Interlocked.Add(ref _bytes, -stored.Bytes);
        }
    }
}
