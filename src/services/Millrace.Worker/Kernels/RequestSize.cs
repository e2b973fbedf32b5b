using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Worker.Kernels;

/// <summary>
/// Estimates the cost of a request from the header of its source image. Probing the header takes up to 3 ns per byte,
/// so callers use these methods only when the result is needed.
/// </summary>
internal static class RequestSize
{
    private const long HeldPixelsMax = 4 * LaneChoice.BriefPixelsMax;

    // The JPEG XL encoder needs up to 110 bytes per pixel, and the other encoders need up to 44.
    private const int JxlTimes = 3;

    /// <summary>
    /// Returns whether every transform in the request is brief, so that no legitimate image would approach a limit.
    /// </summary>
    public static bool IsBrief(ConversionRequest request) =>
        HeaderOf(request) is { } source && Transforms(request).All(each => LaneChoice.IsBrief(source, each));

    /// <summary>
    /// Returns whether the source image or a result has more than <see cref="LaneChoice.BriefPixelsMax"/> pixels across
    /// all frames.
    /// </summary>
    public static bool IsLarge(ConversionRequest request) =>
        HeaderOf(request) is { } source
        && Transforms(request).Any(each => Pixels(source, each) > LaneChoice.BriefPixelsMax);

    /// <summary>
    /// Returns whether the request needs a large amount of memory. That is the case if a result has more than
    /// <see cref="LaneChoice.BriefPixelsMax"/> pixels, or if a source image with over four times as many pixels must be
    /// held in memory for random access.
    /// </summary>
    public static bool HasLargeResult(ConversionRequest request) =>
        HeaderOf(request) is { } source
        && Transforms(request).Any(each => ResultPixels(source, each) > LaneChoice.BriefPixelsMax
            || (each is not { Trim: null, Crop: null } && Pixels(source, each) > HeldPixelsMax));

    private static ImageHeader? HeaderOf(ConversionRequest request) => HeaderProbe.Read(request.Source.Span).Header;

    private static IEnumerable<Transform> Transforms(ConversionRequest request) =>
        request.Further.Prepend(request.Transform);

    private static long Pixels(ImageHeader source, Transform transform) =>
        Math.Max(source.PixelsOf(FramesOf(source, transform)), ResultPixels(source, transform));

    private static long ResultPixels(ImageHeader source, Transform transform)
    {
        var frames = Math.Min(source.Frames, transform.FramesMadeMax(source.Format));
        if (transform.ResultFormat(source.Format) == ImageFormat.Jxl) frames *= JxlTimes;
        // Pages are stacked vertically.
        var height = source.Height * (transform.PagesUsed(source)?.Count ?? 1);
        return frames * Math.Max(
            Geometry.ResultSize(transform, source.Width, height).Pixels,
            Geometry.ResultSize(transform, height, source.Width).Pixels);
    }

    private static int FramesOf(ImageHeader source, Transform transform) =>
        Math.Min(source.Frames, transform.FramesUsedMax(source.Format));
}
