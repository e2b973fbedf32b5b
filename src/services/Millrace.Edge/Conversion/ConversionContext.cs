using Millrace.Core.Tickets;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>What is known about one conversion request. Each stage returns a copy with its results.</summary>
/// <param name="RequestId">The request ID, as shown in the response and in logs.</param>
/// <param name="TraceParent">The client's <c>traceparent</c> header, or an empty string.</param>
/// <param name="Limits">The effective image limits: the lower of the plan's and the service's.</param>
internal sealed record ConversionContext(string RequestId, string TraceParent, string Tenant, ImageLimits Limits)
{
    /// <summary>The requested transform. The output format and watermark are resolved after the body is read.</summary>
    public Transform Transform { get; init; } = Transform.None;

    /// <inheritdoc cref="ParsedTransform.NamesPosition"/>
    public bool NamesPosition { get; init; }

    /// <summary>
    /// The size above which the result is rejected. It is null for image URLs, which only aim at their limit.
    /// </summary>
    public int? ResultBytesMax { get; init; }

    /// <summary>The requested metadata for an info request, or null for a conversion.</summary>
    public InfoUrl? Info { get; init; }

    /// <summary>The probed header of the source image, or null if the body has not been read.</summary>
    public ImageHeader? Header { get; init; }

    /// <summary>The combined size of the source image and the watermark, in bytes.</summary>
    public long BytesIn { get; init; }

    /// <summary>The expected lane, based on the request parameters before the image is probed.</summary>
    public Lane RequestedLane => Transform.Format.Explicit?.IsSlow() == true ? Lane.Heavy : Lane.Interactive;

    /// <summary>The transform that determines the lane, the frame limits and the usage class.</summary>
    public Transform Workload =>
        Info is null ? Transform : ConversionRequest.InspectionWorkload with { Page = Info.Page };

    /// <param name="header">The header of the uploaded image, or null if it is unreadable.</param>
    public ConversionContext WithUpload(Upload upload, ImageHeader? header) =>
        this with { Header = header, BytesIn = upload.Source.Length + upload.Watermark.Length };
}
