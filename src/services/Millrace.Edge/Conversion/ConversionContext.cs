using System.Collections.ObjectModel;
using System.Globalization;
using Millrace.Core.Tickets;
using Millrace.Edge.Http.Callers;
using Millrace.Edge.Http.Uploads;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls;

namespace Millrace.Edge.Conversion;

/// <summary>The state of one conversion request, filled in by each processing stage.</summary>
internal sealed class ConversionContext(TimeProvider time)
{
    private readonly long _startedAt = time.GetTimestamp();
    private TimeSpan _admitted;
    private TimeSpan _read;

    /// <summary>How the request body carries the image.</summary>
    public MediaKind Media { get; set; }

    /// <summary>The request ID, as shown in the response and in logs.</summary>
    public string Job { get; init; } = "";

    /// <summary>The client's <c>traceparent</c> header, or an empty string.</summary>
    public string TraceParent { get; init; } = "";

    /// <summary>The tenant that owns the request.</summary>
    public string Tenant { get; init; } = TenantHeader.Default;

    /// <summary>The effective image limits: the lower of the tenant's plan limits and the service limits.</summary>
    public required ImageLimits Limits { get; init; }

    /// <summary>The presets that the request can name.</summary>
    public IReadOnlyDictionary<string, string> Presets { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>The expected lane, based on the request parameters before the image is probed.</summary>
    public Lane RequestedLane =>
        Transform.Format.Explicit?.IsSlow() == true ? Lane.Heavy : Lane.Interactive;

    /// <summary>The time spent authenticating the caller.</summary>
    public TimeSpan Authenticated { get; init; }

    /// <summary>The requested transform. The output format and watermark are resolved after the body is read.</summary>
    public Transform Transform { get; set; } = Transform.None;

    /// <summary>The requested metadata for an info request, or null for a conversion.</summary>
    public InfoUrl? Info { get; set; }

    /// <summary>The transform that determines the lane, the frame limits and the usage class.</summary>
    public Transform Workload =>
        Info is null ? Transform : ConversionRequest.InspectionWorkload with { Page = Info.Page };

    /// <summary>The requested checksums of the source file, by algorithm name.</summary>
    public IReadOnlyDictionary<string, string> Hashes { get; set; } = new Dictionary<string, string>();

    /// <summary>Whether the output format was selected from the Accept header.</summary>
    public bool Negotiated { get; set; }

    /// <summary>The probed header of the source image, or null if the body has not been read.</summary>
    public ImageHeader? Header { get; set; }

    /// <summary>The combined size of the source image and the watermark, in bytes.</summary>
    public long BytesIn { get; set; }

    /// <summary>Whether usage has been recorded. Each request has exactly one usage record.</summary>
    public bool IsRecorded { get; set; }

    /// <summary>The time elapsed since the request started.</summary>
    public TimeSpan Elapsed => time.GetElapsedTime(_startedAt);

    /// <summary>The ETag, which is set after the format and watermark are resolved.</summary>
    public string Tag { get; set; } = "";

    /// <summary>The queueing and processing times of the conversion.</summary>
    public ConversionTiming Timing { get; set; }

    /// <summary>Records the time at which the request was admitted.</summary>
    public void MarkAdmitted() => _admitted = time.GetElapsedTime(_startedAt);

    /// <summary>Records the time at which the body was fully read.</summary>
    public void MarkRead() => _read = time.GetElapsedTime(_startedAt) - _admitted;

    /// <summary>
    /// Formats the Server-Timing header, in milliseconds. The part of the total that is not itemized is the edge's own
    /// processing time.
    /// </summary>
    public string FormatServerTiming() => string.Create(CultureInfo.InvariantCulture,
        $"auth;dur={Authenticated.TotalMilliseconds:0.###}, "
        + $"admit;dur={_admitted.TotalMilliseconds:0.###}, read;dur={_read.TotalMilliseconds:0.###}, "
        + $"queue;dur={Timing.Queued.TotalMilliseconds:0.###}, convert;dur={Timing.Converted.TotalMilliseconds:0.###}, "
        + $"total;dur={(Authenticated + time.GetElapsedTime(_startedAt)).TotalMilliseconds:0.###}");
}
