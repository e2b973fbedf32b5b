using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>Tests the trim-color, trim-equal and trim-animations parameters.</summary>
public sealed class TrimTests(Kernels kernels)
{
    // Noise inside a green border (left 5, top 2, right 9, bottom 4), inside a white border of 3 pixels.
    private static readonly Raster Noise = Raster.Noise(20, 10);
    private static readonly Raster Framed = Raster.Paint(40, 22, (x, y) =>
        x is < 3 or >= 37 || y is < 3 or >= 19 ? ColorAssert.White
        : x is >= 8 and < 28 && y is >= 5 and < 15 ? Noise[x - 8, y - 5]
        : ColorAssert.Green);

    [Theory]
    [InlineData("trim=10&trim-margin=2", 1, 1, 38, 20)]
    [InlineData("trim=10&trim-margin=99", 0, 0, 40, 22)]
    [InlineData("trim=10", 3, 3, 34, 16)]
    [InlineData("trim=10&trim-color=ffffff", 3, 3, 34, 16)]
    [InlineData("trim=10&trim-color=00ff00", 0, 0, 40, 22)]
    [InlineData("trim=10&trim-color=transparent", 0, 0, 40, 22)]
    public async Task TrimColor_RemovesOnlyThatColor(string transform, int x, int y, int width, int height)
    {
        var found = await kernels.RasterAsync(Framed.Png(), transform);

        Assert.Equal(0, found.Error(Framed.Crop(x, y, width, height)));
    }

    [Theory]
    [InlineData("", 5, 2, 20, 10)]
    [InlineData("&trim-equal=horizontal", 5, 2, 24, 10)]
    [InlineData("&trim-equal=vertical", 5, 2, 20, 12)]
    [InlineData("&trim-equal=both", 5, 2, 24, 12)]
    public async Task TrimEqual_RemovesSameAmountFromOppositeEdges(string equal, int x, int y, int width, int height)
    {
        var inner = Framed.Crop(3, 3, 34, 16);

        var found = await kernels.RasterAsync(inner.Png(), "trim=10&trim-color=0f0" + equal);

        Assert.Equal(0, found.Error(inner.Crop(x, y, width, height)));
    }

    [Fact]
    public async Task TrimMargin_OfAVectorImage_IsInSourceUnits()
    {
        var svg = """
            <svg xmlns="http://www.w3.org/2000/svg" width="60" height="40"><path d="M2 10h20v10H2z"/></svg>
            """u8.ToArray();

        var found = await kernels.ConvertAsync(svg, "trim=10&trim-margin=5&density=2");

        Assert.Equal((54, 40), (found.Width, found.Height));
    }

    [Fact]
    public async Task TrimColor_WhenTransparent_KeepsOpaquePixels()
    {
        var logo = Raster.Paint(
            40, 20, (x, _) => x < 10 ? ColorAssert.Red : x < 30 ? ColorAssert.Blue : ColorAssert.Clear);

        var found = await kernels.RasterAsync(logo.Png(), "trim=10&trim-color=transparent");

        Assert.Equal(0, found.Error(logo.Crop(0, 0, 30, 20)));
    }

    [Theory]
    [InlineData("trim=10", 20, 10)]
    [InlineData("trim=10&trim-animations=false", 40, 20)]
    public async Task Trim_WithAnimation_CanBeDisabled(string transform, int width, int height)
    {
        using var frames = new MagickImageCollection([Frame(ColorAssert.Red), Frame(ColorAssert.Blue)]);

        var result = await kernels.ConvertAsync(frames.ToByteArray(MagickFormat.Gif), transform);

        Assert.Equal((width, height, 2), (result.Width, result.Height, result.Frames));
    }

    private static MagickImage Frame(Color color) => Raster.Paint(
        40, 20, (x, y) => x is >= 10 and < 30 && y is >= 5 and < 15 ? color : ColorAssert.White).ToMagick();
}
