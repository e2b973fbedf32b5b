using Millrace.Core.Buffers;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// Remembers the versions in URLs that were requested before the latest read of their tenant's originals. When the
/// current generation is full, those that were not used during it are dropped. Thread-safe.
/// </summary>
internal sealed class ConfirmedVersions
{
    // The size of an element in a set that has just grown.
    private const int EntryBytes = 40;

    private static readonly long GenerationMax = ProcessMemory.Limit(32L << 20, divisor: 32) / EntryBytes / 2;

    private readonly Lock _lock = new();
    private HashSet<(int, int)> _current = [];
    private HashSet<(int, int)> _previous = [];

    public bool Contains(string tenant, ImageUrl url)
    {
        var key = GetKey(tenant, url);
        lock (_lock)
        {
            if (_current.Contains(key)) return true;
            if (!_previous.Contains(key)) return false;
        }
        Add(tenant, url);
        return true;
    }

    public void Add(string tenant, ImageUrl url)
    {
        var key = GetKey(tenant, url);
        lock (_lock)
        {
            if (_current.Count >= GenerationMax) (_previous, _current) = (_current, []);
            _current.Add(key);
        }
    }

    // All sizes of an image share a key.
    private static (int Sources, int Version) GetKey(string tenant, ImageUrl url)
    {
        var watermarks = string.Join(' ', url.WatermarkSources ?? []);
        return (
            HashCode.Combine(tenant, url.Source, watermarks),
            HashCode.Combine(tenant, url.CacheBuster, url.SourceStamp));
    }
}
