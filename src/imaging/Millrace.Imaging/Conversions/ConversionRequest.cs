using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>A source image and the transform to apply to it.</summary>
/// <param name="Source">The encoded image. Must remain valid and unchanged until the conversion completes.</param>
/// <param name="Transform">
/// The transform. The caller must resolve <see cref="OutputFormat.Auto"/> to a concrete format first.
/// </param>
/// <param name="Watermark">The encoded watermark image. Empty if the transform has no watermark.</param>
public sealed record ConversionRequest(
    ReadOnlyMemory<byte> Source, Transform Transform, ReadOnlyMemory<byte> Watermark = default)
{
    /// <summary>
    /// Additional transforms of the same source image, without watermarks. The kernel applies them after the main
    /// transform and reuses the decoded pixels where possible. If one of them produces no result, the caller must
    /// submit it again as a separate request.
    /// </summary>
    public IReadOnlyList<Transform> Further { get; init; } = [];
}
