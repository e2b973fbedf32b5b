using Millrace.Core.Buffers;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>
/// Remembers the versioned images that were requested before the latest read of their tenant's originals. When the
/// current generation is full, those that were not used during it are dropped. Thread-safe.
/// </summary>
internal sealed class ConfirmedVersions(OriginalResolver originals)
{
    // The size of an element in a set that has just grown.
    private const int EntryBytes = 40;

    private static readonly long GenerationMax = ProcessMemory.Limit(32L << 20, divisor: 32) / EntryBytes / 2;

    private readonly Lock _lock = new();
    private HashSet<(int, int)> _current = [];
    private HashSet<(int, int)> _previous = [];

    /// <summary>
    /// Asks the store when a version in a URL is new. Caches keep that response for a year, so it must not show an
    /// original that another edge has just replaced. Returns false if it still might.
    /// </summary>
    public async ValueTask<Result<bool, Problem>> ConfirmAsync(
        ImageRequest request, CancellationToken cancellationToken)
    {
        if (!request.Url.HasVersion || !UsesOriginals(request.Url)) return true;
        var key = GetKey(request);
        if (Contains(key)) return true;
        var refreshed = await originals.RefreshAsync(request.Owner.Caller, cancellationToken);
        if (refreshed is { IsSuccess: true, Value: true }) Add(key);
        return refreshed;
    }

    private static bool UsesOriginals(ImageUrl url) =>
        OriginalPath.IsSource(url.Source) || url.WatermarkSources?.Any(OriginalPath.IsSource) == true;

    // Each size has a key, so a request before a replacement does not confirm the other sizes.
    private static (int Image, int Version) GetKey(ImageRequest request) => (
        CacheKey.Compute(request).GetHashCode(),
        HashCode.Combine(request.Owner.Caller.Tenant, request.Url.CacheBuster, request.Url.SourceStamp));

    private bool Contains((int, int) key)
    {
        lock (_lock)
        {
            if (_current.Contains(key)) return true;
            if (!_previous.Contains(key)) return false;
        }
        Add(key);
        return true;
    }

    private void Add((int, int) key)
    {
        lock (_lock)
        {
            if (_current.Count >= GenerationMax) (_previous, _current) = (_current, []);
            _current.Add(key);
        }
    }
}
