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
internal sealed class PictureEndpoint(
    ConvertErrorHandler errors, SourceInspection inspection, SharedWork shared, PictureWorks works, EdgeMetrics metrics,
    PictureSources sources, PictureMarks marks, PictureRefreshing refreshing, ImageLimits limits, RequestMetering usage,
    IOptions<PicturesOptions> options, TimeProvider time)
{
    /// <summary>Answers one request, which <see cref="PictureGate"/> has let pass.</summary>
    public Task HandleAsync(HttpContext context)
    {
        var known = KnownCaller.Of(context);
        var call = new ConvertCall(time)
        {
            Job = context.TraceIdentifier,
            Tenant = known.Caller.Tenant,
            Authenticated = known.Took,
            Limits = PlanRefusal.Smaller(limits, known.Caller.Limits),
        };
        return errors.AnswerAsync(context, call, AnswerAsync);
    }

    private async Task<Problem?> AnswerAsync(HttpContext context, ConvertCall call)
    {
        var request = context.Features.GetRequiredFeature<PictureRequest>();
        call.Transform = request.Url.Transform;
        var problem = await MakeAsync(context, call, request);
        if (problem is null) return null;
        problem = PictureProblems.Told(problem);
        if (request.Fallback is not { } fallback || !PictureProblems.IsOfPicture(problem)) return problem;
        return await MakeAsync(context, call, fallback) is null ? null : problem;
    }

    private async Task<Problem?> MakeAsync(HttpContext context, ConvertCall call, PictureRequest request)
    {
        // Asked for each, as others who wait for the same may name more.
        if (!sources.MayName(request.Source)) return SourceProblems.NotAllowed();
        (request, var unmarked) = await marks.PutAsync(request, context.RequestAborted);
        if (unmarked is not null) return unmarked;
        var asked = context.Request.Headers;
        var isConditional = asked.IfNoneMatch.Count > 0 || asked.IfModifiedSince.Count > 0;
        var name = new WorkName(context.TraceIdentifier, asked.TraceParent.ToString());
        if (await inspection.SeeHeldAsync(request, name, context.RequestAborted) is { } held)
            return await SendAsync(context, call, request, held);
        await using var part = shared.Join(
            request.Key, whenMade => works.Begin(request, name, isConditional, whenMade));
        if (isConditional)
        {
            var seen = await part.Work.SeeAsync(context.RequestAborted);
            Take(call, seen.Call);
            if (seen.Problem is null && IsUnchanged(context, call, seen))
                return TellUnchanged(context, call, request, seen);
        }
        var made = await part.Work.MakeAsync(context.RequestAborted);
        Take(call, made.Seen.Call);
        if (made.Problem is { } problem) return problem;
        return made.Image is { } image
            ? await SendAsync(context, call, request, made, image)
            : await PassOnAsync(context, call, request, made.Seen);
    }

    // What is kept in memory.
    private async Task<Problem?> SendAsync(
        HttpContext context, ConvertCall call, PictureRequest request, SeenPicture held)
    {
        using var made = new MadePicture(held, null) { Image = held.Kept!.Image.Share() };
        Take(call, held.Call);
        return IsUnchanged(context, call, held)
            ? TellUnchanged(context, call, request, held)
            : await SendAsync(context, call, request, made, made.Image);
    }

    private static bool IsUnchanged(HttpContext context, ConvertCall call, SeenPicture seen) =>
        PictureHeaders.IsUnchanged(context.Request.Headers, call.Tag, seen.Version.ModifiedAt);

    // The work's are everybody's; the record of each answer is its own.
    private static void Take(ConvertCall call, ConvertCall work)
    {
        (call.Header, call.Transform, call.Negotiated) = (work.Header, work.Transform, work.Negotiated);
        (call.BytesIn, call.Tag, call.Timing, call.Hashes) = (work.BytesIn, work.Tag, work.Timing, work.Hashes);
    }

    private Problem? TellUnchanged(
        HttpContext context, ConvertCall call, PictureRequest request, SeenPicture seen)
    {
        if (usage.NotMade(call, StatusCodes.Status304NotModified) is { } unrecorded) return unrecorded;
        context.Response.StatusCode = StatusCodes.Status304NotModified;
        SetHeaders(context, call, request, seen);
        metrics.Unchanged();
        return null;
    }

    private async Task<Problem?> SendAsync(
        HttpContext context, ConvertCall call, PictureRequest request, MadePicture made, ConvertedImage image)
    {
        var isNew = made.TakeNew();
        if ((isNew ? usage.Made(call, image) : usage.Hit(call, image)) is { } unrecorded) return unrecorded;
        context.Response.ContentType = request.Info is null ? image.Format.MediaType() : InfoAnswer.MediaType;
        if (image.IsDamaged) context.Response.Headers[ConvertEndpoint.DamagedHeader] = "true";
        var bytes = request.Info is { } info ? InfoAnswer.Write(call, info, image) : image.Bytes;
        await WriteAsync(context, call, request, made.Seen, bytes, image.Format);
        if (isNew)
        {
            metrics.Converted(
                image.Source.Format, image.Format, call.Timing.Queued, call.Timing.Converted, image.Bytes.Length);
        }
        else
        {
            metrics.Kept(image.Bytes.Length);
        }
        return null;
    }

    // A raw source that is no image here: browsers take it for what it says it is, and run nothing in it.
    private async Task<Problem?> PassOnAsync(
        HttpContext context, ConvertCall call, PictureRequest request, SeenPicture seen)
    {
        if (usage.NotMade(call, StatusCodes.Status200OK) is { } unrecorded) return unrecorded;
        context.Response.ContentType = seen.Version.MediaType ?? "application/octet-stream";
        await WriteAsync(context, call, request, seen, seen.Upload!.Source, null);
        metrics.PassedOn();
        return null;
    }

    private Task WriteAsync(
        HttpContext context, ConvertCall call, PictureRequest request, SeenPicture seen, ReadOnlyMemory<byte> bytes,
        ImageFormat? format)
    {
        var response = context.Response;
        response.ContentLength = bytes.Length;
        if (request.Info is null) response.Headers.ContentDisposition = PictureHeaders.Disposition(request, format);
        SetHeaders(context, call, request, seen);
        return HttpMethods.IsHead(context.Request.Method)
            ? Task.CompletedTask
            : response.Body.WriteAsync(bytes, context.RequestAborted).AsTask();
    }

    private void SetHeaders(HttpContext context, ConvertCall call, PictureRequest request, SeenPicture seen)
    {
        PictureHeaders.Set(context, request, call, seen, options.Value, time.GetUtcNow());
        if (seen.IsStale) refreshing.Begin(request);
    }
}
