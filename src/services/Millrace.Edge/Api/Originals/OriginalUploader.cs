using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Svg;
using Millrace.Originals;

namespace Millrace.Edge.Api.Originals;

/// <summary>Admits, reads, probes and stores an upload or a copy. A rejected image is never stored.</summary>
internal sealed class OriginalUploader(
    OriginalWriter writer, BodyReader body, AdmissionGate gate, TruncationCheck truncation,
    NamedSourceReader sources, IOptions<ConvertOptions> convert, TimeProvider time)
{
    /// <summary>Stores the request body for the authenticated caller and responds, or returns an error.</summary>
    public async Task<Problem?> UploadAsync(HttpContext context, UploadOrder order)
    {
        var (media, length) = (MediaKinds.From(context.Request), context.Request.ContentLength);
        if (media == MediaKind.Unsupported)
            return Problem.Create(ProblemKinds.UnsupportedMediaType) with { ClosesConnection = true };
        if (media == MediaKind.Raw && length > order.BytesMax) return HashedBuffer.TooManyBytes(order.BytesMax);
        using var admitted = gate.Enter(
            AuthenticatedCaller.From(context).Caller, Lane.Bulk, length ?? HashedBuffer.InitialBytes,
            AdmissionGate.UnlimitedWait, out var refusal);
        if (admitted is null) return refusal;
        using var deadline = new RequestDeadline(
            convert.Value.BodyTimeout, time, context.RequestAborted, admitted.Shed);
        using var digests = new BodyDigests(context.Request);
        var reading = await body.ReadAsync(context, media, admitted, deadline.Token, order.BytesMax);
        using var upload = reading.Value;
        if (upload is null) return reading.Error;
        if (!digests.Match()) return Problem.Create(OriginalProblems.DigestMismatch);
        return admitted.Pin() ?? await StoreAsync(context, order, upload, admitted.Limits);
    }

    /// <summary>Stores any image that a job could name as its source and responds, or returns an error.</summary>
    public async Task<Problem?> CopyAsync(HttpContext context, string source, UploadOrder order)
    {
        using var admitted = gate.Enter(
            AuthenticatedCaller.From(context).Caller, Lane.Bulk, HashedBuffer.InitialBytes,
            AdmissionGate.UnlimitedWait, out var refusal);
        if (admitted is null) return refusal;
        using var deadline = new RequestDeadline(
            convert.Value.BodyTimeout, time, context.RequestAborted, admitted.Shed);
        var reading = await sources.ReadAsync(context, source, admitted, deadline);
        using var upload = reading.Value;
        if (upload is null) return reading.Error;
        return admitted.Pin() ?? await StoreAsync(context, order, upload, admitted.Limits);
    }

    private async Task<Problem?> StoreAsync(HttpContext context, UploadOrder order, Upload upload, ImageLimits limits)
    {
        var (header, problem) = await ProbeAsync(context, upload, limits, order.Rules);
        if (problem is not null) return CurlHint.Append(context.Request, problem);
        if (order.Rules.RemoveLocation) upload.RemoveLocation();
        var request = OriginalRequest.HashIdempotencyKey(context.Request);
        var original = Describe(order.Path, upload, header!) with { Request = request, FocalPoint = upload.FocalPoint };
        return await writer.PutAsync(context, original, order.Conditions, order.Claim);
    }

    private async Task<(ImageHeader? Header, Problem? Problem)> ProbeAsync(
        HttpContext context, Upload upload, ImageLimits limits, UploadRules rules)
    {
        if (!upload.Watermark.IsEmpty)
            return (null, Problem.Create(ProblemKinds.BadMultipart, "An original cannot include a watermark field."));
        var verdict = SourceCheck.Check(upload.Source.Span, 1, limits);
        if (verdict.Failure is { } failure)
            return (null, Problem.Create(ProblemKinds.FromFailure(failure), verdict.Reason));
        if (rules.Check(verdict.Header!) is { } forbidden) return (null, forbidden);
        var (tenant, trace) = (ApiErrorHandler.GetTenant(context), EdgeActivities.GetTraceParent(context.Request));
        return (verdict.Header, await truncation.CheckOriginalAsync(tenant, upload, verdict.Header!, trace));
    }

    private static OriginalUpload Describe(string path, Upload upload, ImageHeader header)
    {
        // The media type of SVG does not apply to an SVGZ file.
        var type = Gzip.Matches(upload.Source.Span) ? "application/gzip" : header.Format.MediaType();
        var shape = ShapeProbe.AddShape(header, upload.Source.Span).Shape ?? new(header.Width, header.Height);
        var (width, height) = shape.GetUprightSize();
        return new(path, upload.Source, header.Format.Name(), type, width, height) { Hash = upload.SourceHash };
    }
}

/// <summary>Where and under which restrictions an upload is stored.</summary>
/// <param name="BytesMax">A limit on the size of the file, in addition to the plan's.</param>
/// <param name="Claim">The claim of a single-use upload URL, or null.</param>
internal sealed record UploadOrder(
    string Path, WriteConditions Conditions, UploadRules Rules, long BytesMax = long.MaxValue,
    UploadClaim? Claim = null);
