using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;

namespace Millrace.Jpeg.Tests.Codec;

internal static class ResizerExtensions
{
    /// <summary>Resizes to interleaved pixels. Returns null if the resizer rejects the image.</summary>
    public static byte[]? ToPixels(this JpegResizer jpeg, ScalePlan plan, (int X, int Y) place, bool halvesColors =
        false)
    {
        using var planes = jpeg.Resize(new(plan, place, halvesColors ? 2 : 1));
        using var pixels = planes?.ToPixels();
        return pixels?.Span.ToArray();
    }
}
