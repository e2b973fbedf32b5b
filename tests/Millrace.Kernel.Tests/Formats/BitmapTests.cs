using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests the limits and options of BMP and ICO. The conformance tests compare their pixels.</summary>
public sealed class BitmapTests(Kernels kernels)
{
    [Theory]
    [InlineData("", 256, 128)]
    [InlineData("&width=32", 32, 16)]
    [InlineData("&width=300&height=300&fit=cover", 256, 256)]
    [InlineData("&width=256&height=256&fit=contain", 256, 256)]
    [InlineData("&side-limit=64", 64, 32)]
    [InlineData("&rotate=90&padding=20", 136, 256)]
    public async Task Convert_ToIco_FitsTheLargestIconSize(string transform, int width, int height)
    {
        var source = Raster.Paint(600, 300, (_, _) => ColorAssert.Blue).Encode(MagickFormat.Jpeg);

        var found = await kernels.RasterAsync(source, "format=ico" + transform);

        Assert.Equal((width, height), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Blue, found[width / 2, height / 2]);
    }

    [Fact]
    public async Task Convert_SvgToIco_FitsTheLargestIconSize()
    {
        var svg =
            "<svg xmlns='http://www.w3.org/2000/svg' width='512' height='512'><circle r='512' fill='blue'/></svg>"u8;

        var found = await kernels.RasterAsync(svg.ToArray(), "format=ico");

        Assert.Equal((256, 256), (found.Width, found.Height));
        ColorAssert.Near(ColorAssert.Blue, found[170, 170]);
        ColorAssert.Near(ColorAssert.Clear, found[190, 190]);
    }

    [Theory]
    [InlineData("bmp")]
    [InlineData("ico")]
    public async Task Convert_WhenFullyTransparent_StaysTransparent(string format)
    {
        var clear = Raster.Paint(8, 8, (_, _) => ColorAssert.Clear);

        var written = await kernels.ConvertAsync(clear.Png(), "format=" + format);

        ImageComparison.AssertMatches(clear, await kernels.RasterAsync(written.Bytes, ""), Tolerance.Rounding);
    }

    [Theory]
    [InlineData("bmp")]
    [InlineData("ico")]
    public async Task Convert_WithColorKeep_PreservesTheAppearance(string format)
    {
        var source = PngFile.Colored(Raster.Noise(8, 8), ColorProfiles.AdobeRGB1998.ToByteArray());

        var written = await kernels.ConvertAsync(source, "color=keep&format=" + format);

        ImageComparison.AssertMatches(
            await kernels.RasterAsync(source, ""), await kernels.RasterAsync(written.Bytes, ""), Tolerance.Rounding);
    }

    [Fact]
    public async Task Convert_ToBmpWithDpi_RecordsIt()
    {
        var written = await kernels.ConvertAsync(Raster.Noise(8, 8).Png(), "format=bmp&dpi=300");

        using var found = Raster.Open(written.Bytes);
        Assert.Equal(300, found.Density.ChangeUnits(DensityUnit.PixelsPerInch).X, tolerance: 0.5);
    }

    [Fact]
    public async Task Convert_WhenEmbeddedFileIsLargerThanDeclared_AppliesTheLimitsToIt()
    {
        var png = Raster.Noise(8, 8).Png();
        (png[17], png[21]) = (1, 1);

        var outcome = await kernels.TryAsync(BitmapFiles.Embedding(png, 8, 8), "");

        Assert.Equal(ConversionFailure.TooManyPixels, outcome.Failure);
    }
}
