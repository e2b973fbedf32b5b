using Millrace.Edge.Delivery.PurgeState;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>Keeps small, frequently requested results in memory. Thread-safe.</summary>
/// <param name="bytesMax">The size limit. 0 disables the cache.</param>
internal sealed class MemoryImageCache(long bytesMax, PurgeLog purges)
{
    public const int EntryBytesMax = 256 * 1024;

    // The approximate size of an entry's objects, excluding the image.
    private const int OverheadBytes = 1024;

    private readonly CacheIndex<UInt128, CacheEntry> _index = new();

    public long Bytes => _index.Bytes;

    public IEnumerable<ulong> Tenants => _index.Tenants;

    public bool ContainsSource(ulong source) => _index.ContainsSource(source);

    /// <summary>Returns the entry, which the caller must dispose, or null on a miss.</summary>
    public CacheEntry? Find(UInt128 key) => _index.Find(key)?.Share();

    /// <summary>Stores a copy of the entry if it is small enough. Any older entry with that key is removed.</summary>
    public void Store(CacheLease lease, CacheEntry entry)
    {
        var (image, bytes) = (entry.Image, entry.Image.Bytes.Length + OverheadBytes);
        if (image.Bytes.Length > EntryBytesMax || bytes > bytesMax)
        {
            _index.Remove(lease.Key);
            return;
        }
        // The copy does not use a pooled buffer, so it can be evicted while responses are still sending it.
        var copy = new ConvertedImage(
            image.Bytes.ToArray(), image.Format, image.Width, image.Height, image.Frames, image.Source, release: null)
        {
            IsDamaged = image.IsDamaged,
            Warnings = image.Warnings,
        };
        _index.Trim(bytesMax - bytes);
        purges.TryCommit(lease, () => _index.Set(lease.Key, entry.WithImage(copy), lease.Labels, bytes));
    }

    public IReadOnlyList<UInt128> Purge(IPurgeFilter filter) => _index.Purge(filter);
}
