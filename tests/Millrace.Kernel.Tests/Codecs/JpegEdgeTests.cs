using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests JPEG files whose size is no multiple of the factor by which the decoder reduces them.</summary>
public sealed class JpegEdgeTests(Kernels kernels)
{
    [Theory]
    [InlineData(807, 807, 80, false, "&resampling=cubic")]
    [InlineData(807, 519, 80, true, "")]
    [InlineData(807, 519, 25, true, "")]
    [InlineData(803, 515, 150, false, "&resampling=linear")]
    [InlineData(801, 513, 78, false, "&auto-orient=false")]
    public async Task Reduced_KeepsTheFrameOnAllSides(int width, int height, int target, bool isCmyk, string query)
    {
        using var image = Raster.Paint(
            width, height, (x, y) => Math.Min(Math.Min(x, width - 1 - x), Math.Min(y, height - 1 - y)) < 16
                ? new Color(60, 60, 60)
                : ColorAssert.White).ToMagick();
        if (isCmyk) image.ColorSpace = ColorSpace.CMYK;
        var jpeg = image.ToByteArray(MagickFormat.Jpeg);

        var found = await kernels.RasterAsync(jpeg, $"width={target}&format=png{query}");

        // Each side has the same amount of ink, measured in pixels of the result.
        var (middleX, middleY) = (found.Width / 2, found.Height / 2);
        Assert.Equal(Ink(i => found[i, middleY]), Ink(i => found[found.Width - 1 - i, middleY]), 0.1);
        Assert.Equal(Ink(i => found[middleX, i]), Ink(i => found[middleX, found.Height - 1 - i]), 0.1);

        static double Ink(Func<int, Color> pixel) => Enumerable.Range(0, 6).Sum(i => 255 - pixel(i).Green) / 195.0;
    }
}
