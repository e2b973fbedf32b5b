using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The watermarks that URLs ask for. They are kept in memory: each picture needs one, and its hash is part of what the
/// picture is known by. Who needs one that is being fetched waits for the same. Safe for any number of threads.
/// </summary>
internal sealed class WatermarkCache(
    ImageSources sources, IOptions<WatermarkOptions> options, ImageLimits limits, TimeProvider time) : IDisposable
{
    /// <summary>Most bytes of one.</summary>
    public const int BytesMax = 4 << 20;

    /// <summary>Most bytes of all that are kept.</summary>
    public const int CacheBytesMax = 64 << 20;

    /// <summary>How long one holds before its source is asked whether it has changed.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private readonly MemoryCache _kept = new(new MemoryCacheOptions { SizeLimit = CacheBytesMax });
    private readonly ConcurrentDictionary<(string, string), Lazy<Task<WatermarkResult>>> _open = new();

    /// <summary>The request with its watermark, and with that one's hash in its transform.</summary>
    /// <param name="request">One without a watermark comes back as it is.</param>
    /// <param name="cancellationToken">Gives up waiting.</param>
    /// <returns>The problem is why there is none; null when all is well.</returns>
    public async Task<(ImageRequest Request, Problem? Problem)> ResolveAsync(
        ImageRequest request, CancellationToken cancellationToken)
    {
        var url = request.Url;
        if (url.IsRaw || url.Transform.Watermark is not { IsText: false } asked) return (request, null);
        var reading = url.WatermarkSource is { } source
            ? await FindAsync(request.Source with { Source = source }, cancellationToken)
            : await GetDefaultAsync(request.Source.Tenant, cancellationToken);
        if (reading.Mark is not { } mark) return (request, reading.Problem);
        var named = asked with { Source = Watermark.Sha256 + System.Convert.ToHexStringLower(mark.Hash) };
        var marked = url with { Transform = url.Transform with { Watermark = named } };
        return (request with { Url = marked, Watermark = mark }, null);
    }

    public void Dispose() => _kept.Dispose();

    // A file and what is in the settings do not change while the edge runs.
    private async Task<WatermarkResult> GetDefaultAsync(string tenant, CancellationToken cancellationToken)
    {
        if (options.Value.Source.Length > 0)
            return await FindAsync(new(tenant, options.Value.Source, SourcePolicy.Server), cancellationToken);
        if (_kept.Get<CachedWatermark>("") is { } kept) return new(kept, null);
        var (path, data) = (options.Value.Path, options.Value.Data);
        if (path.Length + data.Length == 0) return new(null, ImageUrlProblems.ForMissingWatermark());
        var bytes = path.Length > 0
            ? await File.ReadAllBytesAsync(path, cancellationToken)
            : System.Convert.FromBase64String(data);
        return new(Store("", bytes, SourceVersion.None), null);
    }

    private async Task<WatermarkResult> FindAsync(SourceRequest requested, CancellationToken cancellationToken)
    {
        // Asked for each, as others who have had it may name more.
        if (!sources.IsSourceAllowed(requested)) return new(null, SourceProblems.NotAllowed());
        var key = (requested.Tenant, requested.Source);
        var kept = _kept.Get<CachedWatermark>(key);
        if (kept is not null && time.GetElapsedTime(kept.AskedAt) < Lifetime) return new(kept, null);
        var asking = _open.GetOrAdd(key, _ => new(() => FetchAsync(key, requested, kept)));
        return await asking.Value.WaitAsync(cancellationToken);
    }

    // For all who wait, whoever of them goes: it has the time that a source has.
    private async Task<WatermarkResult> FetchAsync((string, string) key, SourceRequest requested, CachedWatermark? kept)
    {
        // Whoever comes second waits for the task, not for this thread.
        await Task.Yield();
        try
        {
            using var held = sources.CreateReservation(
                requested.Tenant, limits with { BytesMax = Math.Min(BytesMax, limits.BytesMax) });
            var reply = await sources.FetchAsync(
                requested, kept?.Version ?? SourceVersion.None, held, CancellationToken.None);
            using var upload = (reply as SourceFetchResult.Fetched)?.Upload;
            if (reply is SourceFetchResult.Fetched fetched)
                return new(Store(key, upload!.Source.ToArray(), fetched.Version), null);
            var failed = reply as SourceFetchResult.Failed;
            // One that was there goes on to hold while its source is away, and not where that says that it is gone.
            var isOver = kept is null || failed is { Kind: not SourceFailure.Unavailable };
            return isOver ? new(null, failed!.Problem) : new(Store(key, kept!.Bytes, kept.Version), null);
        }
        finally
        {
            _open.TryRemove(key, out _);
        }
    }

    private CachedWatermark Store(object key, byte[] bytes, SourceVersion version)
    {
        var mark = new CachedWatermark(bytes, SHA256.HashData(bytes), version, time.GetTimestamp());
        return _kept.Set(key, mark, new MemoryCacheEntryOptions { Size = Math.Max(1, bytes.Length) });
    }
}

/// <summary>A watermark in memory.</summary>
/// <param name="Bytes">The encoded image; nobody changes them.</param>
/// <param name="Hash">Their SHA-256.</param>
/// <param name="Version">What its source said of it.</param>
/// <param name="AskedAt">When that was, as a timestamp.</param>
internal sealed record CachedWatermark(byte[] Bytes, byte[] Hash, SourceVersion Version, long AskedAt);

/// <summary>A watermark, or why there is none.</summary>
/// <param name="Mark">The watermark.</param>
/// <param name="Problem">Why there is none.</param>
internal readonly record struct WatermarkResult(CachedWatermark? Mark, Problem? Problem);
