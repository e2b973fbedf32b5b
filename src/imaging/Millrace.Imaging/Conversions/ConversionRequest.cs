using Millrace.Imaging.Formats;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>A source image and the operation to perform on it. The constructor creates a conversion.</summary>
/// <param name="Source">The encoded image. Must remain valid and unchanged until the conversion completes.</param>
/// <param name="Transform">
/// The transform. The caller must resolve <see cref="OutputFormat.Auto"/> to a concrete format first.
/// </param>
/// <param name="Watermark">The encoded watermark image. Empty if the transform has no watermark.</param>
public sealed record ConversionRequest(
    ReadOnlyMemory<byte> Source, Transform Transform, ReadOnlyMemory<byte> Watermark = default)
{
    /// <summary>
    /// The transform by which an inspection is scheduled, metered and counted toward crash limits. An inspection
    /// decodes at most one frame and uses no slow encoder, like a conversion to JPEG. No kernel receives this
    /// transform.
    /// </summary>
    public static Transform InspectionWorkload { get; } = Transform.None with { Format = ImageFormat.Jpeg };

    /// <summary>Whether the image is converted or inspected.</summary>
    public KernelOperation Operation { get; private init; }

    /// <summary>The metadata to return. Applies only to <see cref="KernelOperation.Inspect"/>.</summary>
    public InfoRequest Info { get; private init; }

    /// <summary>The transform from which the cost of this request is estimated, for either operation.</summary>
    public Transform Workload =>
        Operation == KernelOperation.Inspect ? InspectionWorkload with { Page = Info.Page } : Transform;

    /// <summary>
    /// Additional transforms of the same source image, without watermarks. The kernel applies them after the main
    /// transform and reuses the decoded pixels where possible. If one of them produces no result, the caller must
    /// submit it again as a separate request.
    /// </summary>
    public IReadOnlyList<Transform> Further { get; init; } = [];

    /// <summary>Creates a request for the metadata of an image.</summary>
    public static ConversionRequest CreateInspection(ReadOnlyMemory<byte> source, InfoRequest info) =>
        new(source, Transform.None) { Operation = KernelOperation.Inspect, Info = info };
}
