using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.Core.Jobs;
using Millrace.Core.Poison;
using Millrace.Edge.Conversion;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Http.Problems;
using Millrace.Edge.Http.Telemetry;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Edge.Api.Jobs;

/// <summary>
/// Validates a received image by the same rules as an interactive request and creates a job draft for it.
/// </summary>
internal sealed class JobDraftFactory(
    PoisonCheck poison, OutputFormatCheck written, IRegionDirectory regions, TimeProvider time)
{
    /// <summary>Creates a job draft.</summary>
    /// <param name="call">The tenant, limits and media type of the request.</param>
    /// <param name="upload">The received image. The caller keeps ownership of it.</param>
    /// <param name="requested">The job request, whose retention period must be set.</param>
    /// <param name="draft">The draft, or null if the request is rejected.</param>
    /// <returns>An error if the request is rejected; otherwise, null.</returns>
    public Problem? Create(
        HttpContext context, ConversionContext call, Upload upload, JobRequest requested, out JobDraft? draft)
    {
        draft = null;
        var transforms = new List<JobTransform>();
        var source = default(DraftImage);
        foreach (var (name, transform) in requested.Transforms)
        {
            var problem = Resolve(context.Request, call, upload, transform, out var resolved);
            if (problem is not null) return WithTransformName(problem, name, requested);
            source = new DraftImage(upload.Source, Hex(upload.SourceHash), resolved.Header!);
            if (IsQuarantined(call.Tenant, source, resolved.Transform, upload))
                return Problem.Create(ProblemKinds.Quarantined);
            transforms.Add(new(name, resolved.Transform.ToString()));
        }
        draft = new JobDraft
        {
            Id = JobRegions.AddTag(Guid.CreateVersion7(time.GetUtcNow()), regions.LocalName),
            Tenant = call.Tenant,
            Source = source!,
            Watermark = GetWatermark(upload),
            Transforms = transforms,
            Webhook = requested.Webhook,
            Keep = requested.Keep!.Value,
            Trace = EdgeActivities.GetTraceParent(context.Request),
        };
        return null;
    }

    private Problem? Resolve(
        HttpRequest request, ConversionContext call, Upload upload, Transform transform, out ConversionContext resolved)
    {
        resolved = new ConversionContext(time)
        {
            Media = call.Media,
            Tenant = call.Tenant,
            Limits = call.Limits,
            Transform = transform,
        };
        return SourceResolution.Resolve(request.Headers.Accept.ToString(), resolved, upload, call.Limits)
            ?? written.Check(resolved);
    }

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

    private static DraftImage? GetWatermark(Upload upload) => upload.WatermarkHash is { } hash
        ? new DraftImage(upload.Watermark, Hex(hash), HeaderProbe.Read(upload.Watermark.Span).Header!)
        : null;

    private static Problem WithTransformName(Problem problem, string name, JobRequest requested) =>
        requested.Transforms.Count == 1
            ? problem
            : problem with { Parameter = problem.Parameter ?? $"transforms.{name}" };

    private static string Hex(byte[] hash) => System.Convert.ToHexStringLower(hash);
}
