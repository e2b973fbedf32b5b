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
internal sealed class SourceInspection(
    PictureSources sources, KnownSources known, ImageLimits limits, IOptions<ConvertOptions> convert,
    IOptions<PictureCacheOptions> caching, TimeProvider time, PictureCache cache)
{
    /// <summary>Looks at the source, or only at what is kept of it where it said that this holds.</summary>
    /// <param name="request">The first that asks; its job's name is the work's.</param>
    /// <param name="begun">What the work is called, and how it is traced.</param>
    /// <param name="mayBeKnown">Whether it is enough to learn that the source is as it was.</param>
    /// <param name="gone">Nobody waits any more.</param>
    public async Task<SeenPicture> SeeAsync(
        PictureRequest request, WorkName begun, bool mayBeKnown, CancellationToken gone)
    {
        var purges = cache.Purges;
        var kept = request.Url.BypassesCache || request.Url.IsRaw ? null : await cache.FindAsync(request.Key);
        var before = mayBeKnown || kept is not null
            ? known.Find(request.Source.Tenant, request.Source.Source) ?? kept?.Source
            : null;
        return await SeeAsync(request, begun, before, kept, purges, gone);
    }

    /// <summary>
    /// Looks at what is kept in memory, where its source holds or is seen to be as it was without opening it: the way
    /// of most requests, for each alone, as there is nothing to share. All other sources are asked by
    /// <see cref="SeeAsync(PictureRequest, WorkName, bool, CancellationToken)"/>, once for all who wait.
    /// </summary>
    /// <param name="request">Who asks.</param>
    /// <param name="begun">What the request is called, and how it is traced.</param>
    /// <param name="gone">It waits no more.</param>
    /// <returns>With the picture; null: there is none, or its source has to be read.</returns>
    public async Task<SeenPicture?> SeeHeldAsync(PictureRequest request, WorkName begun, CancellationToken gone)
    {
        if (request.Url.BypassesCache || request.Url.IsRaw) return null;
        var purges = cache.Purges;
        if (cache.FindInMemory(request.Key) is not { } kept) return null;
        var before = known.Find(request.Source.Tenant, request.Source.Source) ?? kept.Source;
        if (!SourceTerms.Hold(OfKept(kept, before).Version, caching.Value, time.GetUtcNow())
            && !sources.IsUnchanged(request.Source, before.Version))
        {
            kept.Dispose();
            return null;
        }
        var seen = await SeeAsync(request, begun, before, kept, purges, gone);
        if (seen.Kept is not null) return seen;
        seen.Dispose();
        return null;
    }

    /// <summary>Reads the source, whatever is known of it.</summary>
    /// <param name="request">The first that asks; its job's name is the work's.</param>
    /// <param name="begun">What the work is called, and how it is traced.</param>
    /// <param name="gone">Nobody waits any more.</param>
    public Task<SeenPicture> ReadAsync(PictureRequest request, WorkName begun, CancellationToken gone) =>
        SeeAsync(request, begun, before: null, kept: null, cache.Purges, gone);

    private async Task<SeenPicture> SeeAsync(
        PictureRequest request, WorkName begun, KnownSource? before, KeptPicture? kept, int purges,
        CancellationToken gone)
    {
        var call = new ConvertCall(time)
        {
            Job = begun.Job,
            TraceParent = begun.TraceParent,
            Tenant = request.Source.Tenant,
            Limits = request.Url.Limits.Within(PlanRefusal.Smaller(limits, request.Owner.Caller.Limits)),
            Transform = request.Url.Transform,
        };
        var held = sources.Hold(request.Source.Tenant, call.Limits);
        var isTaken = false;
        try
        {
            var seen = StandIn(request, call, held, before, kept)
                ?? await AskAsync(request, call, held, before, kept, gone);
            isTaken = true;
            seen.Purges = purges;
            seen.Take(kept);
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
    private SeenPicture? StandIn(
        PictureRequest request, ConvertCall call, HeldBytes held, KnownSource? before, KeptPicture? kept)
    {
        if (kept is null || request.IsRefresh || !sources.MayName(request.Source)) return null;
        var (source, terms, now) = (OfKept(kept, before!), caching.Value, time.GetUtcNow());
        if (source == before && SourceTerms.Hold(source.Version, terms, now))
            return OfKnown(request, call, held, source, SourceReply.Unchanged(source.Version));
        return SourceTerms.HoldWhileAsked(source.Version, terms, now)
            || (before!.IsAway && HoldsOnError(source))
                ? OfStale(request, call, held, source)
                : null;
    }

    private async Task<SeenPicture> AskAsync(
        PictureRequest request, ConvertCall call, HeldBytes held, KnownSource? before, KeptPicture? kept,
        CancellationToken gone)
    {
        var reply = await sources.AskAsync(request.Source, before?.Version ?? SourceVersion.None, held, gone);
        if (before is not null) Note(request, before, reply);
        if (reply.Upload is { } upload) return Read(request, call, held, upload, reply.Version);
        return reply.IsAway && kept is not null && !request.IsRefresh && HoldsOnError(OfKept(kept, before!))
            ? OfStale(request, call, held, OfKept(kept, before!))
            : OfKnown(request, call, held, before, reply);
    }

    // Whoever comes next does not wait for one that is away, and is not shown what is gone.
    private void Note(PictureRequest request, KnownSource before, SourceReply reply)
    {
        if (!reply.IsGone && before.IsAway == reply.IsAway) return;
        var version = reply.IsGone ? SourceVersion.None : before.Version;
        known.Keep(
            request.Source.Tenant, request.Source.Source,
            before with { Version = version, IsAway = reply.IsAway });
    }

    private bool HoldsOnError(KnownSource source) =>
        SourceTerms.HoldOnError(source.Version, caching.Value, time.GetUtcNow());

    // The source that a picture was made of, as last reported.
    private static KnownSource OfKept(KeptPicture kept, KnownSource latest) =>
        latest.Hash.AsSpan().SequenceEqual(kept.Source.Hash) ? latest : kept.Source;

    private static SeenPicture OfStale(PictureRequest request, ConvertCall call, HeldBytes held, KnownSource source)
    {
        call.Header = source.Header;
        SettleFormat(request, call, source.Header);
        return new(call, held) { Version = source.Version, IsStale = true };
    }

    private SeenPicture OfKnown(
        PictureRequest request, ConvertCall call, HeldBytes held, KnownSource? before, SourceReply reply)
    {
        if (reply.Problem is { } problem) return new(call, held) { Problem = problem };
        call.Header = before!.Header;
        if (!request.Url.IsRaw) SettleFormat(request, call, before.Header);
        call.Tag = TagOf(before.Hash, request, call);
        known.Keep(call.Tenant, request.Source.Source, before with { Version = reply.Version, IsAway = false });
        return new(call, held) { Version = reply.Version };
    }

    private SeenPicture Read(
        PictureRequest request, ConvertCall call, HeldBytes held, Upload upload, SourceVersion version)
    {
        upload.Mark(request.Mark?.Bytes, request.Mark?.Hash);
        call.BytesIn = upload.Source.Length;
        call.Hashes = InfoAnswer.Hash(upload.Source, request.Info);
        var problem = request.Url.IsRaw
            ? null
            : SourceResolution.Resolve(
                header => SettleFormat(request, call, header), call, upload, LimitsOf(request, call, upload));
        if (request.Url.Hash is { } hash && !hash.IsOf(upload.Source.Span))
            problem = Problem.Of(PictureProblems.HashMismatch);
        if (request.Url.IsRaw) call.Header = HeaderProbe.Read(upload.Source.Span).Header;
        call.Tag = TagOf(upload.SourceHash, request, call);
        if (problem is null && call.Header is { } header)
            known.Keep(call.Tenant, request.Source.Source, new KnownSource(version, upload.SourceHash, header));
        return new(call, held)
        {
            Problem = problem,
            Upload = upload,
            Version = version,
            IsPassedOn = request.Url.IsRaw || IsSkipped(request, call),
        };
    }

    private string TagOf(byte[] hash, PictureRequest request, ConvertCall call) => ResultTag.Of(
        hash, call.Transform, request.Url.IsRaw || IsSkipped(request, call) ? "" : convert.Value.Build);

    private static void SettleFormat(PictureRequest request, ConvertCall call, ImageHeader source)
    {
        call.Transform = request.Url.Settle(request.Accept, source);
        call.Negotiated = request.Url.Negotiable.Count > 0;
    }

    // Those of the URL tell stills from animations.
    private static ImageLimits LimitsOf(PictureRequest request, ConvertCall call, Upload upload) =>
        request.Url.Limits != default && HeaderProbe.Read(upload.Source.Span).Header is { } source
            ? request.Url.Limits.Within(call.Limits, source)
            : call.Limits;

    private static bool IsSkipped(PictureRequest request, ConvertCall call) => call.Header is { } source
        && request.Url.SkipFormats.Contains(source.Format)
        && CanonicalTransform.Explicit(call.Transform.Format) == source.Format;
}
