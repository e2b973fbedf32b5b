using Millrace.Core.Buffers;
using Millrace.Core.Purges;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Sources;
using Millrace.Originals;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>Keeps recently used watermark images in memory. Thread-safe.</summary>
internal sealed class WatermarkCache(PurgeLog purges)
{
    private const int OverheadBytes = 1024;

    private static readonly long BytesMax = ProcessMemory.Limit(64L << 20, divisor: 16);

    private readonly CacheIndex<WatermarkKey, CachedWatermark> _index = new();

    public CachedWatermark? Find(WatermarkKey key) => _index.Find(key);

    /// <summary>Stores a watermark, unless the lease is revoked.</summary>
    public void Set(WatermarkKey key, CachedWatermark watermark, CacheLease lease)
    {
        var bytes = watermark.Bytes.Length + OverheadBytes
            + (sizeof(char) * (key.Source.Length + key.CacheBuster.Length));
        purges.TryCommit(lease, () => _index.Set(key, watermark, lease.Labels, bytes));
        _index.Trim(BytesMax);
    }

    public void Remove(WatermarkKey key) => _index.Remove(key);

    public void Purge(IPurgeFilter filter) => _index.Purge(filter);
}

/// <summary>Identifies a cached watermark.</summary>
/// <param name="IsServer">Whether the watermark was fetched under the server's source policy.</param>
/// <param name="CacheBuster">
/// The URL's cache buster, so that a new value also revalidates the watermark. Empty for a stored original.
/// </param>
internal readonly record struct WatermarkKey(string Tenant, bool IsServer, string Source, string CacheBuster)
{
    /// <summary>The version of a stored original, or null for any other source.</summary>
    public Guid? Version { get; init; }

    /// <summary>Whether the image may have come from a private address that other requests cannot reach.</summary>
    public bool IsTrusted { get; init; }
}

/// <summary>An encoded watermark image.</summary>
/// <param name="Hash">The SHA-256 hash of <paramref name="Bytes"/>.</param>
/// <param name="CheckedAt">The timestamp of the last attempt to fetch or revalidate the image.</param>
internal sealed record CachedWatermark(byte[] Bytes, byte[] Hash, SourceVersion Version, long CheckedAt)
{
    /// <summary>The path of the stored original, or null for any other image.</summary>
    public string? Path { get; init; }

    /// <summary>Returns the <see cref="WatermarkTags"/> of the results that show the image.</summary>
    public IEnumerable<string> GetCacheTags() => Path is null
        ? []
        : OriginalSelection.GetAllOf(Path).Select(selection => WatermarkTags.ForPath(selection.Text))
            .Append(WatermarkTags.ForContent(Convert.ToHexStringLower(Hash)));
}
