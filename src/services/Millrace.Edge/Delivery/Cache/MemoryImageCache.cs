using BitFaster.Caching;
using BitFaster.Caching.Lru;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Small pictures in memory that the disk has too, those that were asked for last: what many ask for is read and
/// checked once. Safe for any number of threads.
/// </summary>
internal sealed class MemoryImageCache
{
    /// <summary>Most bytes of one picture.</summary>
    public const int EntryBytesMax = 256 * 1024;

    // The library counts pictures, not bytes: one for so many bytes, so that bytes run out first.
    private const int SmallBytes = 1024;

    // It takes no fewer.
    private const int EntriesMin = 3;

    private readonly long _bytesMax;
    private readonly ICache<UInt128, Held> _entries;
    private long _bytes;

    /// <summary>An empty one.</summary>
    /// <param name="bytesMax">Most bytes of all pictures, to a picture more; 0: none is held.</param>
    public MemoryImageCache(long bytesMax)
    {
        _bytesMax = bytesMax;
        _entries = new ConcurrentLruBuilder<UInt128, Held>()
            .WithCapacity((int)Math.Clamp(bytesMax / SmallBytes, EntriesMin, int.MaxValue / 2))
            .WithMetrics()
            .Build();
        _entries.Events.Value!.ItemRemoved += (_, removed) => Add(-removed.Value!.Picture.Image.Bytes.Length);
        _entries.Events.Value!.ItemUpdated += (_, updated) => Add(-updated.OldValue!.Picture.Image.Bytes.Length);
    }

    /// <summary>Bytes of the pictures that are held.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>The picture of this file; null: it is not held. The receiver disposes it.</summary>
    public CacheEntry? Find(CacheFileInfo stored) =>
        _entries.TryGet(stored.Key, out var held) && ReferenceEquals(held.Stored, stored)
            ? held.Picture.Share()
            : null;

    /// <summary>Holds a copy of a picture, if it is small.</summary>
    /// <param name="stored">Its file.</param>
    /// <param name="picture">As it was read from there.</param>
    public void Store(CacheFileInfo stored, CacheEntry picture)
    {
        var image = picture.Image;
        if (image.Bytes.Length > Math.Min(EntryBytesMax, _bytesMax)) return;
        // In no rented buffer, so that it is there for as long as anybody sends it.
        var copy = new ConvertedImage(
            image.Bytes.ToArray(), image.Format, image.Width, image.Height, image.Frames, image.Source, release: null)
        {
            IsDamaged = image.IsDamaged,
        };
        Add(image.Bytes.Length);
        var held = new CacheEntry(copy, picture.Tag, picture.SourceBytes, picture.Source) { Tags = picture.Tags };
        _entries.AddOrUpdate(stored.Key, new Held(stored, held));
        while (Bytes > _bytesMax && _entries.Count > 0) _entries.Policy.Eviction.Value!.Trim(1);
    }

    private void Add(long bytes) => Interlocked.Add(ref _bytes, bytes);

    private sealed record Held(CacheFileInfo Stored, CacheEntry Picture);
}
