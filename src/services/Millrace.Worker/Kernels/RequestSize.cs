using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Transforms;

namespace Millrace.Worker.Kernels;

/// <summary>
/// Estimates the cost of a request from the header of its source image. Probing the header takes up to 3 ns per byte,
/// so callers use these methods only when the result is needed.
/// </summary>
internal static class RequestSize
{
    private const long RandomAccessPixelsMax = 4 * LaneSelector.BriefPixelsMax;

    // The JPEG XL encoder needs up to 110 bytes per pixel, and the other encoders need up to 44.
    private const int JxlMemoryFactor = 3;

    /// <summary>
    /// Returns whether every transform in the request is so cheap that no legitimate image would come close to a time
    /// or memory limit.
    /// </summary>
    public static bool IsBrief(ConversionRequest request) =>
        ProbeHeader(request) is { } source && GetTransforms(request).All(each => LaneSelector.IsBrief(source, each));

    /// <summary>
    /// Returns whether the source image or a result has more than <see cref="LaneSelector.BriefPixelsMax"/> pixels
    /// across all frames.
    /// </summary>
    public static bool IsLarge(ConversionRequest request) =>
        ProbeHeader(request) is { } source
        && GetTransforms(request).Any(each => GetMaxPixels(source, each) > LaneSelector.BriefPixelsMax);

    /// <summary>
    /// Returns whether the request needs a large amount of memory. That is the case if a result has more than
    /// <see cref="LaneSelector.BriefPixelsMax"/> pixels, or if a source image with over four times as many pixels must
    /// be held in memory for random access.
    /// </summary>
    public static bool HasLargeResult(ConversionRequest request) =>
        ProbeHeader(request) is { } source
        && GetTransforms(request).Any(each => GetResultPixels(source, each) > LaneSelector.BriefPixelsMax
            || (each is not { Trim: null, Crop: null } && GetMaxPixels(source, each) > RandomAccessPixelsMax));

    private static ImageHeader? ProbeHeader(ConversionRequest request) => HeaderProbe.Read(request.Source.Span).Value;

    private static IEnumerable<Transform> GetTransforms(ConversionRequest request) =>
        request.Further.Prepend(request.Workload);

    private static long GetMaxPixels(ImageHeader source, Transform transform) =>
        Math.Max(source.GetPixelCount(GetFrameCount(source, transform)), GetResultPixels(source, transform));

    private static long GetResultPixels(ImageHeader source, Transform transform)
    {
        var frames = Math.Min(source.Frames, transform.GetMaxOutputFrames(source.Format));
        if (transform.GetOutputFormat(source.Format) == ImageFormat.Jxl) frames *= JxlMemoryFactor;
        transform = transform.ForSource(source.Format);
        // Pages are stacked vertically.
        var height = source.Height * (transform.GetPageRange(source)?.Count ?? 1);
        return frames * Math.Max(
            Geometry.GetResultSize(transform, source.Width, height).Pixels,
            Geometry.GetResultSize(transform, height, source.Width).Pixels);
    }

    private static int GetFrameCount(ImageHeader source, Transform transform) =>
        Math.Min(source.Frames, transform.GetMaxDecodedFrames(source.Format));
}
