using Millrace.Core.Tickets;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Worker.Kernels;

/// <summary>
/// How much work a request is, by what its source claims to be; 3 ns a byte at worst, so asked only of those that have
/// taken much.
/// </summary>
internal static class RequestSize
{
    private const long HeldPixelsMax = 4 * LaneChoice.BriefPixelsMax;

    // A pixel takes up to 110 bytes with the encoder of JPEG XL, with any other 44.
    private const int JxlTimes = 3;

    /// <summary>Whether all that is made of it is done so soon that no honest image takes much of anything.</summary>
    public static bool IsBrief(ConversionRequest request) =>
        HeaderOf(request) is { } source && Transforms(request).All(each => LaneChoice.IsBrief(source, each));

    /// <summary>
    /// Whether source or result has more pixels than <see cref="LaneChoice.BriefPixelsMax"/>, in all frames together.
    /// </summary>
    public static bool IsLarge(ConversionRequest request) =>
        HeaderOf(request) is { } source
        && Transforms(request).Any(each => Pixels(source, each) > LaneChoice.BriefPixelsMax);

    /// <summary>
    /// The same of results alone, which take most of the memory; and whether a source of four times as many is held as
    /// a whole, to be read in any order.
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
        // Pages stand one below the other.
        var height = source.Height * (transform.PagesUsed(source)?.Count ?? 1);
        return frames * Math.Max(
            Geometry.ResultSize(transform, source.Width, height).Pixels,
            Geometry.ResultSize(transform, height, source.Width).Pixels);
    }

    private static int FramesOf(ImageHeader source, Transform transform) =>
        Math.Min(source.Frames, transform.FramesUsedMax(source.Format));
}
