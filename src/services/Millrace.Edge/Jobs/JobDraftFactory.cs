using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Originals;
using Millrace.Core.Poison;
using Millrace.Edge.Api.Requests;
using Millrace.Edge.Conversion;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Jobs;

/// <summary>
/// Validates a received image by the same rules as an interactive request and creates a job draft for it.
/// </summary>
internal sealed class JobDraftFactory(
    RequestHead head, PoisonCheck poison, OutputFormatCheck written, TruncationCheck truncation,
    IRegionDirectory regions, TimeProvider time)
{
    /// <summary>Returns a job draft, or an error if the request is rejected.</summary>
    /// <param name="requested">The job request, whose retention period must be set.</param>
    /// <param name="upload">The received image. The caller keeps ownership of it.</param>
    public async Task<Result<JobDraft, Problem>> CreateAsync(HttpContext context, JobRequest requested, Upload upload)
    {
        var (call, accept) = (head.CreateContext(context), context.Request.Headers.Accept.ToString());
        List<JobTransform> transforms = [], withoutFocalPoint = [];
        var source = default(DraftImage);
        foreach (var (name, transform, namesPosition) in requested.Transforms)
        {
            var resolution = SourceResolution.Resolve(call with { Transform = transform }, upload, accept);
            if (!resolution.IsSuccess) return WithTransformName(resolution.Error, name, requested);
            var resolved = resolution.Value;
            if ((written.Check(resolved) ?? CheckBytesMax(resolved)) is { } problem)
                return WithTransformName(problem, name, requested);
            source = new DraftImage(upload.Source, Hex(upload.SourceHash), resolved.Header!);
            var final = SourceResolution.ApplyFocalPoint(resolved with { NamesPosition = namesPosition }, upload);
            if (IsQuarantined(call.Tenant, source, final, upload))
                return ConversionProblems.Create(ProblemKinds.Quarantined, source.Header);
            transforms.Add(new(name, final.ToString()));
            withoutFocalPoint.Add(new(name, resolved.Transform.ToString()));
        }
        var trace = EdgeActivities.GetTraceParent(context.Request);
        if (!requested.Transforms.Any(each => each.Transform.KeepsDamaged)
            && await truncation.CheckAsync(call.Tenant, upload, source!.Header, trace) is { } truncated)
        {
            return truncated;
        }
        return new JobDraft
        {
            Id = JobRegions.AddTag(Guid.CreateVersion7(time.GetUtcNow()), regions.LocalName),
            Tenant = call.Tenant,
            Source = source!,
            SourceUrl = NamedSourceAccess.IsUrl(requested.Source) ? requested.Source : null,
            // The query of a URL can contain a credential.
            SourceName = NamedSourceAccess.IsUrl(requested.Source) ? requested.Source!.Split('?')[0] : requested.Source,
            Watermark = GetWatermark(upload),
            WatermarkPaths = GetWatermarkPaths(requested),
            Transforms = transforms,
            TransformsWithoutFocalPoint = withoutFocalPoint,
            Webhook = requested.Webhook,
            Keep = requested.Keep!.Value,
            Trace = trace,
        };
    }

    // A job stores only its resolved transform, which has no max-bytes for a format without a quality.
    private static Problem? CheckBytesMax(ConversionContext call) => call.ResultBytesMax == call.Transform.BytesMax
        ? null
        : new(ProblemKinds.BadParameter,
            "max-bytes needs a lossy format, which format=auto does not select for this image. Name the format.")
        {
            Parameter = "max-bytes",
        };

    private bool IsQuarantined(string tenant, DraftImage source, Transform transform, Upload upload)
    {
        var order = new ConversionOrder
        {
            Id = Guid.Empty,
            Tenant = tenant,
            Request = new ConversionRequest(source.Bytes, transform, upload.Watermark),
            ContentHash = source.ContentHash,
            Header = source.Header,
            Remaining = TimeSpan.Zero,
        };
        return poison.GetVerdict(order) == PoisonVerdict.Quarantined;
    }

    private static string[] GetWatermarkPaths(JobRequest requested) =>
        OriginalPath.FromSource(requested.WatermarkSource ?? "") is { } path ? [path] : [];

    private static DraftImage? GetWatermark(Upload upload) => upload.WatermarkHash is { } hash
        ? new DraftImage(upload.Watermark, Hex(hash), HeaderProbe.Read(upload.Watermark.Span).Value!)
        : null;

    private static Problem WithTransformName(Problem problem, string name, JobRequest requested) =>
        requested.Transforms.Count == 1
            ? problem
            : problem with { Parameter = problem.Parameter ?? $"transforms.{name}" };

    private static string Hex(byte[] hash) => System.Convert.ToHexStringLower(hash);
}
