using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Options;
using Millrace.Edge.Admission;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Sources;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery;

/// <summary>
/// <c>GET /SIGNATURE/OPTIONS/SOURCE</c>: takes part in making a picture, or in finding it where it is kept. Each
/// request has its own record, whoever made what it is answered with.
/// </summary>
internal sealed class ImageUrlEndpoint(
    ConvertErrorHandler errors, SourceInspector inspection, SingleFlight shared, ImageOperationFactory works,
    EdgeMetrics metrics,
    ImageSources sources, WatermarkCache marks, CacheRefresher refreshing, ImageLimits limits, RequestMetering usage,
    IOptions<ImageServingOptions> options, TimeProvider time)
{
    /// <summary>Answers one request, which <see cref="ImageUrlGate"/> has let pass.</summary>
    public Task HandleAsync(HttpContext context)
    {
        var known = AuthenticatedCaller.From(context);
        var call = new ConversionContext(time)
        {
            Job = context.TraceIdentifier,
            Tenant = known.Caller.Tenant,
            Authenticated = known.Took,
            Limits = PlanErrors.GetEffectiveLimits(limits, known.Caller.Limits),
        };
        return errors.HandleAsync(context, call, ProcessAsync);
    }

    private async Task<Problem?> ProcessAsync(HttpContext context, ConversionContext call)
    {
        var request = context.Features.GetRequiredFeature<ImageRequest>();
        (call.Transform, call.Info) = (request.Url.Transform, request.Info);
        var problem = await ServeAsync(context, call, request);
        if (problem is null) return null;
        problem = ImageUrlProblems.AdaptForImageUrl(problem);
        if (request.Fallback is not { } fallback || !ImageUrlProblems.AllowsFallback(problem)) return problem;
        return await ServeAsync(context, call, fallback) is null ? null : problem;
    }

    private async Task<Problem?> ServeAsync(HttpContext context, ConversionContext call, ImageRequest request)
    {
        // Asked for each, as others who wait for the same may name more.
        if (!sources.IsSourceAllowed(request.Source)) return SourceProblems.NotAllowed();
        (request, var unmarked) = await marks.ResolveAsync(request, context.RequestAborted);
        if (unmarked is not null) return unmarked;
        var asked = context.Request.Headers;
        var isConditional = asked.IfNoneMatch.Count > 0 || asked.IfModifiedSince.Count > 0;
        var name = new OperationIdentity(context.TraceIdentifier, asked.TraceParent.ToString());
        if (await inspection.FindInMemoryAsync(request, name, context.RequestAborted) is { } held)
            return await SendAsync(context, call, request, held);
        await using var part = shared.Join(
            request.Key, whenMade => works.Begin(request, name, isConditional, whenMade));
        if (isConditional)
        {
            var seen = await part.Work.InspectAsync(context.RequestAborted);
            CopyState(call, seen.Call);
            if (seen.Problem is null && IsUnchanged(context, call, seen))
                return RespondNotModified(context, call, request, seen);
        }
        var made = await part.Work.ProduceAsync(context.RequestAborted);
        CopyState(call, made.Seen.Call);
        if (made.Problem is { } problem) return problem;
        return made.Image is { } image
            ? await SendAsync(context, call, request, made, image)
            : await SendRawAsync(context, call, request, made.Seen);
    }

    // What is kept in memory.
    private async Task<Problem?> SendAsync(
        HttpContext context, ConversionContext call, ImageRequest request, InspectedSource held)
    {
        using var made = new ImageResult(held, null) { Image = held.Cached!.Image.Share() };
        CopyState(call, held.Call);
        return IsUnchanged(context, call, held)
            ? RespondNotModified(context, call, request, held)
            : await SendAsync(context, call, request, made, made.Image);
    }

    private static bool IsUnchanged(HttpContext context, ConversionContext call, InspectedSource seen) =>
        ImageResponseHeaders.IsUnchanged(context.Request.Headers, call.Tag, seen.Version.ModifiedAt);

    // The work's are everybody's; the record of each answer is its own.
    private static void CopyState(ConversionContext call, ConversionContext work)
    {
        (call.Header, call.Transform, call.Negotiated) = (work.Header, work.Transform, work.Negotiated);
        (call.BytesIn, call.Tag, call.Timing, call.Hashes) = (work.BytesIn, work.Tag, work.Timing, work.Hashes);
    }

    private Problem? RespondNotModified(
        HttpContext context, ConversionContext call, ImageRequest request, InspectedSource seen)
    {
        if (usage.RecordWithoutImage(call, StatusCodes.Status304NotModified) is { } unrecorded) return unrecorded;
        context.Response.StatusCode = StatusCodes.Status304NotModified;
        SetHeaders(context, call, request, seen);
        metrics.Unchanged();
        return null;
    }

    private async Task<Problem?> SendAsync(
        HttpContext context, ConversionContext call, ImageRequest request, ImageResult made, ConvertedImage image)
    {
        var isNew = made.TryClaimConversion();
        if ((isNew ? usage.RecordConversion(call, image) : usage.RecordCacheHit(call, image)) is { } unrecorded)
            return unrecorded;
        context.Response.ContentType = request.Info is null ? image.Format.MediaType() : InfoResponse.MediaType;
        if (image.IsDamaged) context.Response.Headers[ConvertEndpoint.DamagedHeader] = "true";
        var bytes = request.Info is { } info
            ? InfoResponse.Write(info, call.Header!, call.BytesIn, call.Hashes, image, includeLocation: false)
            : image.Bytes;
        await WriteAsync(context, call, request, made.Seen, bytes, image.Format);
        if (isNew)
        {
            metrics.Converted(
                image.Source.Format, image.Format, call.Timing.Queued, call.Timing.Converted, image.Bytes.Length);
        }
        else
        {
            metrics.CacheHit(image.Bytes.Length);
        }
        return null;
    }

    // A raw source that is no image here: browsers take it for what it says it is, and run nothing in it.
    private async Task<Problem?> SendRawAsync(
        HttpContext context, ConversionContext call, ImageRequest request, InspectedSource seen)
    {
        if (usage.RecordWithoutImage(call, StatusCodes.Status200OK) is { } unrecorded) return unrecorded;
        context.Response.ContentType = seen.Version.MediaType ?? "application/octet-stream";
        await WriteAsync(context, call, request, seen, seen.Upload!.Source, null);
        metrics.PassedThrough();
        return null;
    }

    private Task WriteAsync(
        HttpContext context, ConversionContext call, ImageRequest request, InspectedSource seen,
        ReadOnlyMemory<byte> bytes,
        ImageFormat? format)
    {
        var response = context.Response;
        response.ContentLength = bytes.Length;
        if (request.Info is null)
            response.Headers.ContentDisposition = ImageResponseHeaders.GetContentDisposition(request, format);
        SetHeaders(context, call, request, seen);
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(bytes, context.RequestAborted).AsTask();
    }

    private void SetHeaders(HttpContext context, ConversionContext call, ImageRequest request, InspectedSource seen)
    {
        ImageResponseHeaders.Set(context, request, call, seen, options.Value, time.GetUtcNow());
        if (seen.IsStale) refreshing.Begin(request);
    }
}
