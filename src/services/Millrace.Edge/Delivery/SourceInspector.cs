using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The first stage of a picture: looks at its source, or only at what is kept of it. Knows no request: what it finds is
/// for all who ask for it at that moment.
/// </summary>
internal sealed class SourceInspector(
    ImageSources sources, KnownSources known, ImageLimits limits, IOptions<ConvertOptions> convert,
    IOptions<ImageCacheOptions> caching, TimeProvider time, ImageCache cache)
{
    /// <summary>Looks at the source, or only at what is kept of it where it said that this holds.</summary>
    /// <param name="request">The first that asks; its job's name is the work's.</param>
    /// <param name="begun">What the work is called, and how it is traced.</param>
    /// <param name="mayBeKnown">Whether it is enough to learn that the source is as it was.</param>
    /// <param name="gone">Nobody waits any more.</param>
    public async Task<InspectedSource> InspectAsync(
        ImageRequest request, OperationIdentity begun, bool mayBeKnown, CancellationToken gone)
    {
        var purges = cache.Purges;
        var kept = request.Url.BypassesCache || request.Url.IsRaw ? null : await cache.FindAsync(request.Key);
        var before = mayBeKnown || kept is not null
            ? known.Find(request.Source.Tenant, request.Source.Source) ?? kept?.Source
            : null;
        return await InspectAsync(request, begun, before, kept, purges, gone);
    }

    /// <summary>
    /// Looks at what is kept in memory, where its source holds or is seen to be as it was without opening it: the way
    /// of most requests, for each alone, as there is nothing to share. All other sources are asked by
    /// <see cref="InspectAsync(ImageRequest, OperationIdentity, bool, CancellationToken)"/>, once for all who wait.
    /// </summary>
    /// <param name="request">Who asks.</param>
    /// <param name="begun">What the request is called, and how it is traced.</param>
    /// <param name="gone">It waits no more.</param>
    /// <returns>With the picture; null: there is none, or its source has to be read.</returns>
    public async Task<InspectedSource?> FindInMemoryAsync(
        ImageRequest request, OperationIdentity begun, CancellationToken gone)
    {
        if (request.Url.BypassesCache || request.Url.IsRaw) return null;
        var purges = cache.Purges;
        if (cache.FindInMemory(request.Key) is not { } kept) return null;
        var before = known.Find(request.Source.Tenant, request.Source.Source) ?? kept.Source;
        if (!CacheFreshness.IsFresh(GetCachedSource(kept, before).Version, caching.Value, time.GetUtcNow())
            && !sources.IsUnchanged(request.Source, before.Version))
        {
            kept.Dispose();
            return null;
        }
        var seen = await InspectAsync(request, begun, before, kept, purges, gone);
        if (seen.Cached is not null) return seen;
        seen.Dispose();
        return null;
    }

    /// <summary>Reads the source, whatever is known of it.</summary>
    /// <param name="request">The first that asks; its job's name is the work's.</param>
    /// <param name="begun">What the work is called, and how it is traced.</param>
    /// <param name="gone">Nobody waits any more.</param>
    public Task<InspectedSource> ReadAsync(ImageRequest request, OperationIdentity begun, CancellationToken gone) =>
        InspectAsync(request, begun, before: null, kept: null, cache.Purges, gone);

    private async Task<InspectedSource> InspectAsync(
        ImageRequest request, OperationIdentity begun, KnownSource? before, CacheEntry? kept, int purges,
        CancellationToken gone)
    {
        var call = new ConversionContext(time)
        {
            Job = begun.Job,
            TraceParent = begun.TraceParent,
            Tenant = request.Source.Tenant,
            Limits = request.Url.Limits.Restrict(PlanErrors.GetEffectiveLimits(limits, request.Owner.Caller.Limits)),
            Transform = request.Url.Transform,
            Info = request.Info,
        };
        var held = sources.CreateReservation(request.Source.Tenant, call.Limits);
        var isTaken = false;
        try
        {
            var seen = TryServeFromCache(request, call, held, before, kept)
                ?? await FetchAsync(request, call, held, before, kept, gone);
            isTaken = true;
            seen.Purges = purges;
            seen.AttachCacheEntry(kept);
            return seen;
        }
        finally
        {
            if (!isTaken)
            {
                held.Dispose();
                kept?.Dispose();
            }
        }
    }

    // What is kept, where its source need not be asked first. What may no longer be named is asked for, and refused.
    private InspectedSource? TryServeFromCache(
        ImageRequest request, ConversionContext call, ByteReservation held, KnownSource? before, CacheEntry? kept)
    {
        if (kept is null || request.IsRefresh || !sources.IsSourceAllowed(request.Source)) return null;
        var (source, terms, now) = (GetCachedSource(kept, before!), caching.Value, time.GetUtcNow());
        if (source == before && CacheFreshness.IsFresh(source.Version, terms, now))
            return FromKnown(request, call, held, source, new SourceFetchResult.NotModified(source.Version));
        return CacheFreshness.AllowsStaleWhileRevalidate(source.Version, terms, now)
            || (before!.IsAway && AllowsStaleIfError(source))
                ? FromStale(request, call, held, source)
                : null;
    }

    private async Task<InspectedSource> FetchAsync(
        ImageRequest request, ConversionContext call, ByteReservation held, KnownSource? before, CacheEntry? kept,
        CancellationToken gone)
    {
        var reply = await sources.FetchAsync(request.Source, before?.Version ?? SourceVersion.None, held, gone);
        if (before is not null) RecordAvailability(request, before, reply);
        if (reply is SourceFetchResult.Fetched(var upload, var version)) return Read(request, call, held, upload, version);
        return reply is SourceFetchResult.Failed { Kind: SourceFailure.Unavailable } && kept is not null && !request.IsRefresh
            && AllowsStaleIfError(GetCachedSource(kept, before!))
            ? FromStale(request, call, held, GetCachedSource(kept, before!))
            : FromKnown(request, call, held, before, reply);
    }

    // Whoever comes next does not wait for one that is away, and is not shown what is gone.
    private void RecordAvailability(ImageRequest request, KnownSource before, SourceFetchResult reply)
    {
        var isGone = reply is SourceFetchResult.Failed { Kind: not SourceFailure.Unavailable };
        var isAway = reply is SourceFetchResult.Failed { Kind: SourceFailure.Unavailable };
        if (!isGone && before.IsAway == isAway) return;
        var version = isGone ? SourceVersion.None : before.Version;
        known.Set(
            request.Source.Tenant, request.Source.Source,
            before with { Version = version, IsAway = isAway });
    }

    private bool AllowsStaleIfError(KnownSource source) =>
        CacheFreshness.AllowsStaleIfError(source.Version, caching.Value, time.GetUtcNow());

    // The source that a picture was made of, as last reported.
    private static KnownSource GetCachedSource(CacheEntry kept, KnownSource latest) =>
        latest.Hash.AsSpan().SequenceEqual(kept.Source.Hash) ? latest : kept.Source;

    private static InspectedSource FromStale(
        ImageRequest request, ConversionContext call, ByteReservation held, KnownSource source)
    {
        call.Header = source.Header;
        ResolveFormat(request, call, source.Header);
        return new(call, held) { Version = source.Version, IsStale = true };
    }

    private InspectedSource FromKnown(
        ImageRequest request, ConversionContext call, ByteReservation held, KnownSource? before,
        SourceFetchResult reply)
    {
        if (reply is SourceFetchResult.Failed failed) return new(call, held) { Problem = failed.Problem };
        var version = ((SourceFetchResult.NotModified)reply).Version;
        call.Header = before!.Header;
        if (!request.Url.IsRaw) ResolveFormat(request, call, before.Header);
        call.Tag = ComputeETag(before.Hash, request, call);
        known.Set(call.Tenant, request.Source.Source, before with { Version = version, IsAway = false });
        return new(call, held) { Version = version };
    }

    private InspectedSource Read(
        ImageRequest request, ConversionContext call, ByteReservation held, Upload upload, SourceVersion version)
    {
        upload.AttachWatermark(request.Watermark?.Bytes, request.Watermark?.Hash);
        call.BytesIn = upload.Source.Length;
        call.Hashes = InfoResponse.ComputeHashes(upload.Source, request.Info);
        var problem = request.Url.IsRaw
            ? null
            : SourceResolution.Resolve(
                header => ResolveFormat(request, call, header), call, upload, GetLimits(request, call, upload));
        if (request.Url.Hash is { } hash && !hash.Matches(upload.Source.Span))
            problem = Problem.Create(ImageUrlProblems.HashMismatch);
        if (request.Url.IsRaw) call.Header = HeaderProbe.Read(upload.Source.Span).Header;
        call.Tag = ComputeETag(upload.SourceHash, request, call);
        if (problem is null && call.Header is { } header)
            known.Set(call.Tenant, request.Source.Source, new KnownSource(version, upload.SourceHash, header));
        return new(call, held)
        {
            Problem = problem,
            Upload = upload,
            Version = version,
            IsPassthrough = request.Url.IsRaw || IsSkipped(request, call),
        };
    }

    private string ComputeETag(byte[] hash, ImageRequest request, ConversionContext call) => call.Info is { } info
        ? ResultETag.Compute(hash, info, convert.Value.Build)
        : ResultETag.Compute(
            hash, call.Transform, request.Url.IsRaw || IsSkipped(request, call) ? "" : convert.Value.Build);

    private static void ResolveFormat(ImageRequest request, ConversionContext call, ImageHeader source)
    {
        call.Transform = request.Url.ResolveTransform(request.Accept, source);
        call.Negotiated = request.Url.Negotiable.Count > 0;
    }

    // Those of the URL tell stills from animations.
    private static ImageLimits GetLimits(ImageRequest request, ConversionContext call, Upload upload) =>
        request.Url.Limits != default && HeaderProbe.Read(upload.Source.Span).Header is { } source
            ? request.Url.Limits.Restrict(call.Limits, source)
            : call.Limits;

    private static bool IsSkipped(ImageRequest request, ConversionContext call) => call.Header is { } source
        && request.Url.SkipFormats.Contains(source.Format)
        && CanonicalTransform.GetExplicitFormat(call.Transform.Format) == source.Format;
}
