using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>
/// Handles <c>POST /v1/images:convert</c> and <c>POST /v1/images:info</c>. A request passes through these stages:
/// validate the headers, admit, read the body, resolve, convert and send. Any stage can end the request with a
/// <see cref="Problem"/>; resources acquired by earlier stages are always released.
/// </summary>
internal sealed class ConvertEndpoint(
    ConvertErrorHandler errors, BodyReader body, ConversionStage conversion, AdmissionGate gate,
    EdgeMetrics metrics, ImageLimits limits, RequestMetering usage, ImageUrlRules rules,
    IOptions<ConvertOptions> options, TimeProvider time)
{
    /// <summary>The path of the convert endpoint.</summary>
    public const string Path = "/v1/images:convert";

    /// <summary>
    /// The response header that is present only if the source image had missing or corrupt pixel data.
    /// </summary>
    public const string DamagedHeader = "Millrace-Damaged";

    /// <summary>The response header that lists the codes of the <see cref="ImageWarnings"/>, if any.</summary>
    public const string WarningHeader = "Millrace-Warning";

    /// <summary>The path of the endpoint that returns image metadata.</summary>
    public const string InfoPath = "/v1/images:info";

    private readonly ConvertOptions _options = options.Value;

    /// <summary>Handles a conversion request.</summary>
    public Task HandleAsync(HttpContext context) => errors.HandleAsync(
        context, CreateContext(context),
        async (asked, call) => CurlHint.Append(
            asked.Request, await ProcessAsync(asked, call, RequestHead.Read(asked.Request, call, call.Limits))));

    /// <summary>Handles an image metadata request.</summary>
    public Task HandleInfoAsync(HttpContext context) => errors.HandleAsync(
        context, CreateContext(context),
        async (asked, call) => CurlHint.Append(
            asked.Request, await ProcessAsync(asked, call, RequestHead.ReadInfo(asked.Request, call, call.Limits))));

    private ConversionContext CreateContext(HttpContext context)
    {
        var known = AuthenticatedCaller.From(context);
        return new ConversionContext(time)
        {
            Job = context.TraceIdentifier,
            TraceParent = context.Request.Headers.TraceParent.ToString(),
            Tenant = known.Caller.Tenant,
            Authenticated = known.Took,
            Limits = PlanErrors.GetEffectiveLimits(limits, known.Caller.Limits),
            Presets = CallerPresets.Get(known.Caller, rules),
        };
    }

    private async Task<Problem?> ProcessAsync(HttpContext context, ConversionContext call, Problem? opening)
    {
        opening ??= PlanErrors.CheckBudget(AuthenticatedCaller.From(context).Caller, time);
        if (opening is not null) return opening;
        using var admitted = Admit(context, call, out var refusal);
        if (admitted is null) return refusal;
        call.MarkAdmitted();
        using var deadline = new RequestDeadline(_options.BodyTimeout, time, context.RequestAborted, admitted.Shed);
        var reading = await body.ReadAsync(context, call.Media, admitted, deadline.Token);
        if (reading.Upload is not { } upload) return reading.Problem;
        using (upload)
        {
            call.MarkRead();
            call.BytesIn = upload.Source.Length + upload.Watermark.Length;
            deadline.Restart(_options.RequestTimeout);
            return await ProcessAsync(context, call, upload, admitted, deadline.Token);
        }
    }

    private async Task<Problem?> ProcessAsync(
        HttpContext context, ConversionContext call, Upload upload, AdmissionPermit admitted,
        CancellationToken cancellationToken)
    {
        var accept = context.Request.Headers.Accept.ToString();
        if (SourceResolution.Resolve(accept, call, upload, call.Limits) is { } problem) return problem;
        if (admitted.SwitchLane(LaneSelector.SelectLane(call.Header!, call.Workload)) is { } barred) return barred;
        call.Tag = call.Info is { } info
            ? ResultETag.Compute(upload.SourceHash, info, _options.Build)
            : ResultETag.Compute(upload.SourceHash, call.Transform, _options.Build);
        if (ResultETag.FindEquivalent(context.Request.Headers.IfNoneMatch, call.Tag) is { } held)
            return RespondNotModified(context, call, held);
        call.Hashes = InfoResponse.ComputeHashes(upload.Source, call.Info);
        var end = await conversion.RunAsync(call, upload, admitted, context.RequestAborted, cancellationToken);
        if (end.Image is not { } image) return end.Problem;
        using (image)
        {
            return usage.RecordConversion(call, image.Format, image.Bytes.Length)
                ?? await SendAsync(context, call, image);
        }
    }

    private AdmissionPermit? Admit(HttpContext context, ConversionContext call, out Problem? refusal)
    {
        var bytes = context.Request.ContentLength ?? HashedBuffer.InitialBytes;
        return gate.Enter(
            AuthenticatedCaller.From(context).Caller, call.RequestedLane, bytes, _options.RequestTimeout, out refusal);
    }

    private Problem? RespondNotModified(HttpContext context, ConversionContext call, string tag)
    {
        call.Tag = tag;
        if (usage.RecordWithoutImage(call, StatusCodes.Status304NotModified) is { } unrecorded) return unrecorded;
        context.Response.StatusCode = StatusCodes.Status304NotModified;
        SetHeaders(context.Response, call);
        metrics.Unchanged();
        return null;
    }

    private async Task<Problem?> SendAsync(HttpContext context, ConversionContext call, ConvertedImage image)
    {
        var response = context.Response;
        // The caller uploaded the image, so the location data discloses nothing new.
        var bytes = call.Info is { } info
            ? InfoResponse.Write(info, call.Header!, call.BytesIn, call.Hashes, image, includeLocation: true)
            : image.Bytes;
        response.ContentType = call.Info is null ? image.Format.MediaType() : InfoResponse.MediaType;
        response.ContentLength = bytes.Length;
        if (call.Info is null) call.Tag = ResultETag.WithContent(call.Tag!, bytes.Span);
        if (image.IsDamaged) response.Headers[DamagedHeader] = "true";
        if (image.Warnings.ToText() is { } warnings) response.Headers[WarningHeader] = warnings;
        SetHeaders(response, call);
        await response.Body.WriteAsync(bytes, context.RequestAborted);
        metrics.Converted(
            image.Source.Format, image.Format, call.Timing.Queued, call.Timing.Converted, image.Bytes.Length);
        return null;
    }

    private static void SetHeaders(HttpResponse response, ConversionContext call)
    {
        var headers = response.Headers;
        headers.ETag = call.Tag;
        // Clients can cache the result but must revalidate it. Proxies must not re-encode the image.
        headers.CacheControl = "private, no-cache, no-transform";
        if (call.Negotiated) headers.Vary = "Accept";
        headers["Server-Timing"] = call.FormatServerTiming();
    }
}
