using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Originals;
using Millrace.Core.Tickets;
using Millrace.Edge.Admission;
using Millrace.Edge.Api.Jobs;
using Millrace.Edge.Conversion;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Api.Originals;

/// <summary>Admits, reads, probes and stores the body of an upload. A rejected image is never stored.</summary>
internal sealed class OriginalUploader(
    OriginalLibraries libraries, OriginalPurger purger, BodyReader body, AdmissionGate gate, TruncationCheck truncation,
    IOptions<ConvertOptions> convert, TimeProvider time)
{
    /// <summary>Stores the request body for the authenticated caller and responds, or returns an error.</summary>
    /// <param name="bytesMax">A limit on the size of the request body, in addition to the plan's.</param>
    public async Task<Problem?> UploadAsync(HttpContext context, string path, WriteConditions conditions, long bytesMax)
    {
        var (media, length) = (MediaKinds.From(context.Request), context.Request.ContentLength);
        if (media == MediaKind.Unsupported)
            return Problem.Create(ProblemKinds.UnsupportedMediaType) with { ClosesConnection = true };
        if (media == MediaKind.Raw && length > bytesMax) return HashedBuffer.TooManyBytes(bytesMax);
        using var admitted = gate.Enter(
            AuthenticatedCaller.From(context).Caller, Lane.Bulk, length ?? HashedBuffer.InitialBytes,
            SubmitEndpoint.UnlimitedWait, out var refusal);
        if (admitted is null) return refusal;
        using var deadline = new RequestDeadline(
            convert.Value.BodyTimeout, time, context.RequestAborted, admitted.Shed);
        var reading = await body.ReadAsync(context, media, admitted, deadline.Token, bytesMax);
        using var upload = reading.Upload;
        if (upload is null) return reading.Problem;
        if (admitted.Pin() is { } shed) return shed;
        var (header, problem) = await ProbeAsync(context, upload, admitted.Limits);
        return CurlHint.Append(context.Request, problem)
            ?? await StoreAsync(context, Describe(path, upload, header!), conditions);
    }

    private async Task<(ImageHeader? Header, Problem? Problem)> ProbeAsync(
        HttpContext context, Upload upload, ImageLimits limits)
    {
        if (!upload.Watermark.IsEmpty)
            return (null, Problem.Create(ProblemKinds.BadMultipart, "An original cannot include a watermark field."));
        var verdict = SourceCheck.Check(upload.Source.Span, 1, limits);
        if (verdict.Failure is { } failure)
            return (null, Problem.Create(ProblemKinds.FromFailure(failure), verdict.Reason));
        var image = new DraftImage(upload.Source, Convert.ToHexStringLower(upload.SourceHash), verdict.Header!);
        var trace = EdgeActivities.GetTraceParent(context.Request);
        return (verdict.Header, await truncation.CheckAsync(JobErrorHandler.GetTenant(context), image, trace));
    }

    private async Task<Problem?> StoreAsync(HttpContext context, OriginalUpload upload, WriteConditions conditions)
    {
        var caller = AuthenticatedCaller.From(context).Caller;
        conditions = conditions with { StoredBytesMax = caller.Limits?.StoredBytesMax };
        // The write is not canceled if the client disconnects, so that its purge is not lost.
        var result = await libraries.Select(caller).PutAsync(caller.Tenant, upload, conditions, CancellationToken.None);
        if (OriginalResponse.ToProblem(result, conditions) is { } rejected) return rejected;
        if (result.Before is { } replaced) purger.Add(caller.Tenant, replaced);
        await OriginalResponse.SendAsync(context, result.After!, isNew: result.Before is null);
        return null;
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
