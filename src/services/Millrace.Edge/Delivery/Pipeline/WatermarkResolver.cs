using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Core.Originals;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Problems;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>
/// Loads the watermark image of a request. The watermark's hash is part of the cache key, so even a cache hit needs it.
/// Concurrent requests for one watermark share a fetch. Thread-safe.
/// </summary>
internal sealed class WatermarkResolver(
    ImageSources sources, OriginalResolver originals, ImageCache cache, IOptions<WatermarkOptions> options,
    IOptions<ImageCacheOptions> caching, ImageLimits limits, TimeProvider time)
{
    /// <summary>The time for which a watermark is used without revalidating its source.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<WatermarkKey, Fetch> _fetches = new();

    // A failure is not remembered, so the next request reads the file again.
    private readonly Lazy<CachedWatermark?> _configured = new(
        () => LoadConfigured(options.Value), LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Returns the request with its watermark images, and with their hashes in its transform.</summary>
    public async ValueTask<Result<ImageRequest, Problem>> ResolveAsync(
        ImageRequest request, CancellationToken cancellationToken)
    {
        var url = request.Url;
        if (url.IsRaw || !url.Transform.HasImageWatermark()) return request;
        List<CachedWatermark> images = [];
        foreach (var named in url.WatermarkSources ?? (IEnumerable<string?>)[null])
        {
            if (GetSource(request, named) is not { } source)
            {
                if (_configured.Value is not { } configured) return WithoutWatermark(request);
                images.Add(configured);
                continue;
            }
            var found = await FindAsync(request.Owner.Caller, source, url.CacheBuster ?? "", cancellationToken);
            if (!found.IsSuccess) return found.Error;
            images.Add(found.Value);
        }

        var transform = url.Transform.WithWatermarkHashes(index => images[index].Hash);
        return request with { Url = url with { Transform = transform }, Watermarks = images };
    }

    private static Result<ImageRequest, Problem> WithoutWatermark(ImageRequest request)
    {
        var isIgnored = request.Owner.Rules.IgnoredOptions.Contains("watermark");
        if (!isIgnored) return ImageUrlProblems.ForMissingWatermark();
        var texts = request.Url.Transform.GetWatermarks().Where(mark => mark.IsText);
        var transform = CanonicalTransform.Normalize(request.Url.Transform.WithWatermarks(texts));
        return request with { Url = request.Url with { Transform = transform, DependsOnSettings = true } };
    }

    private static CachedWatermark? LoadConfigured(WatermarkOptions options)
    {
        if (options.Path.Length + options.Data.Length == 0) return null;
        var bytes = options.Path.Length > 0 ? File.ReadAllBytes(options.Path) : Convert.FromBase64String(options.Data);
        return new(bytes, SHA256.HashData(bytes), SourceVersion.None, CheckedAt: 0);
    }

    // The operator chose the default watermark, so the server's source policy applies to it.
    private SourceRequest? GetSource(ImageRequest request, string? named)
    {
        if (named is not null) return request.Source with { Source = named, Original = null };
        if (options.Value.Source.Length == 0) return null;
        return new(request.Owner.Caller.Tenant, options.Value.Source, SourcePolicy.Server);
    }

    private async Task<Result<CachedWatermark, Problem>> FindAsync(
        Caller owner, SourceRequest source, string cacheBuster, CancellationToken cancellationToken)
    {
        if (!sources.IsSourceAllowed(source)) return SourceProblems.NotAllowed();
        if (OriginalPath.IsSource(source.Source))
        {
            var original = await originals.ResolveAsync(owner, source.Source, cancellationToken);
            if (!original.IsSuccess) return NameWatermark(original.Error);
            source = source with { Original = original.Value };

            // The key has the original's version, so a new cache buster would only download the same bytes.
            cacheBuster = "";
        }
        var key = new WatermarkKey(source.Tenant, source.Policy.IsServer, source.Source, cacheBuster)
        {
            Version = source.Original?.Stored.Version,
            IsTrusted = source.IsTrusted,
        };
        if (cache.Watermarks.Find(key) is { } cached && time.GetElapsedTime(cached.CheckedAt) < Lifetime)
            return cached;
        // A purge by tag does not name the watermark, so any tag matches it.
        var labels = CacheLabels.Create(source.Tenant, source.Source, []) with { Tags = [CacheLabels.AnyTag] };
        var lease = cache.Begin(key: 0, labels);
        var own = new Fetch(lease, new(() => Task.Run(() => FetchAsync(key, source, lease), CancellationToken.None)));
        var fetch = _fetches.AddOrUpdate(key, own, (_, running) => running.Lease.IsRevoked ? own : running);
        return await fetch.Outcome.Value.WaitAsync(cancellationToken);
    }

    // The fetch is shared, so it ends only through the source timeout.
    private async Task<Result<CachedWatermark, Problem>> FetchAsync(
        WatermarkKey key, SourceRequest source, CacheLease lease)
    {
        try
        {
            var old = cache.Watermarks.Find(key);
            using var download = await SourceDownload.FetchAsync(
                sources, source, limits with { BytesMax = Math.Min(WatermarkOptions.BytesMax, limits.BytesMax) },
                read => read with { Known = old?.Version ?? SourceVersion.None },
                CancellationToken.None);
            var outcome = ToOutcome(download.Result, old);
            if (outcome.IsSuccess) outcome = outcome.Value with { Path = source.Original?.Stored.Path };
            if (outcome.IsSuccess) cache.Watermarks.Set(key, outcome.Value, lease);
            else cache.Watermarks.Remove(key);
            return outcome;
        }
        finally
        {
            if (_fetches.TryGetValue(key, out var fetch) && ReferenceEquals(fetch.Lease, lease))
                _fetches.TryRemove(KeyValuePair.Create(key, fetch));
        }
    }

    private Result<CachedWatermark, Problem> ToOutcome(SourceFetchResult result, CachedWatermark? old) => result switch
    {
        SourceFetchResult.Fetched fetched => new CachedWatermark(
            fetched.Upload.Source.ToArray(), fetched.Upload.SourceHash, fetched.Version, time.GetTimestamp()),
        SourceFetchResult.NotModified same => old! with { Version = same.Version, CheckedAt = time.GetTimestamp() },
        SourceFetchResult.Failed { Kind: SourceFailure.Unavailable }
            when old is not null
                && Freshness.Evaluate(old.Version, caching.Value, time.GetUtcNow()).AllowsStaleIfError =>
            old with { CheckedAt = time.GetTimestamp() },
        _ => NameWatermark(((SourceFetchResult.Failed)result).Problem),
    };

    private static Problem NameWatermark(Problem problem) => problem.Kind.Code == ProblemKinds.SourceNotFound.Code
        ? SourceProblems.WatermarkNotFound("watermark")
        : problem with { Detail = "The watermark could not be loaded. " + problem.Detail };

    private sealed record Fetch(CacheLease Lease, Lazy<Task<Result<CachedWatermark, Problem>>> Outcome);
}
