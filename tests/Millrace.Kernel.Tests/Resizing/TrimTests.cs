using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>Tests the parameters that modify trimming.</summary>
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

    // libvips's find_trim, which imgproxy calls, has this definition.
    [Theory]
    [InlineData(MagickFormat.Png24)]
    [InlineData(MagickFormat.Png32)]
    public async Task TrimDenoise_KeepsThePixelsWhoseMedianExceedsTheThreshold(MagickFormat format)
    {
        var random = new Random(109);
        for (var sample = 0; sample < 40; sample++)
        {
            var (width, height, share) = (random.Next(1, 70), random.Next(1, 30), random.Next(10, 40));
            var image = Raster.Paint(width, height, (_, _) => new(Pick(share), Pick(share), Pick(share)));
            var content = Enumerable.Range(0, width * height).Select(at => (X: at % width, Y: at / width))
                .Where(pixel => HasDistantMedian(image, pixel.X, pixel.Y))
                .DefaultIfEmpty((X: -1, Y: -1)).ToList();
            var (left, top) = (content.Min(pixel => pixel.X), content.Min(pixel => pixel.Y));
            var expected = left < 0 ? image : image.Crop(
                left, top, content.Max(pixel => pixel.X) - left + 1, content.Max(pixel => pixel.Y) - top + 1);

            var found = await kernels.RasterAsync(image.Encode(format), "trim=10&trim-color=808080&trim-denoise=true");

            Assert.Equal((sample, expected.Width, expected.Height), (sample, found.Width, found.Height));
            Assert.Equal(0, found.Error(expected));
        }

        // The levels are on both sides of the threshold.
        byte Pick(int share) => (byte)(128 + ((random.Next(100) < share ? 11 : 10) * ((2 * random.Next(2)) - 1)));
    }

    [Fact]
    public async Task TrimDenoise_IgnoresASpeckInATransparentBorder()
    {
        var logo = Raster.Paint(
            40, 20, (x, y) => x >= 30 || (x, y) == (5, 5) ? new Color(0, 0, 0) : ColorAssert.Clear);

        var found = await kernels.RasterAsync(logo.Png(), "trim=10&trim-denoise=true");

        Assert.Equal((10, 20), (found.Width, found.Height));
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

    private static bool HasDistantMedian(Raster image, int x, int y)
    {
        var window = Enumerable.Range(0, 9).Select(at => image[
            Math.Clamp(x - 1 + (at % 3), 0, image.Width - 1), Math.Clamp(y - 1 + (at / 3), 0, image.Height - 1)]);
        Func<Color, int>[] channels = [color => color.Red, color => color.Green, color => color.Blue];
        return channels.Any(channel => Math.Abs(window.Select(channel).Order().ElementAt(4) - 128) > 10);
    }

    private static MagickImage Frame(Color color) => Raster.Paint(
        40, 20, (x, y) => x is >= 10 and < 30 && y is >= 5 and < 15 ? color : ColorAssert.White).ToMagick();
}
