using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Formats;

/// <summary>Tests animated PNG, which is common for stickers and screen recordings.</summary>
public sealed class AnimatedPngTests(Kernels kernels)
{
    private static readonly Color[] Colors = [ColorAssert.Red, ColorAssert.Green, ColorAssert.Blue];

    [Theory]
    [InlineData("", ImageFormat.Png, 3)]
    [InlineData("width=20", ImageFormat.Png, 3)]
    [InlineData("format=webp&lossless=true", ImageFormat.Webp, 3)]
    [InlineData("format=gif", ImageFormat.Gif, 3)]
    [InlineData("format=png&or-format=jpeg", ImageFormat.Png, 3)]
    [InlineData("frames=2&format=gif", ImageFormat.Gif, 2)]
    [InlineData("animation=first", ImageFormat.Png, 1)]
    [InlineData("animation=first&format=png", ImageFormat.Png, 1)]
    [InlineData("format=jpeg", ImageFormat.Jpeg, 1)]
    public async Task Convert_PreservesFrames(string transform, ImageFormat format, int frames)
    {
        var result = await kernels.ConvertAsync(Sticker(), transform);

        Assert.Equal((format, frames), (result.Format, result.Frames));
        // ImageMagick reads only the first frame of an animated PNG, so convert the result to WebP to see all frames.
        var shown = format == ImageFormat.Png && frames > 1
            ? (await kernels.ConvertAsync(result.Bytes, "format=webp&lossless=true")).Bytes
            : result.Bytes;
        var found = Raster.Frames(shown);
        Assert.Equal(frames, found.Count);
        for (var i = 0; i < frames; i++)
        {
            ColorAssert.Near(Colors[i], found[i][found[i].Width / 2, found[i].Height / 2], 8);
            if (format != ImageFormat.Jpeg) ColorAssert.Near(ColorAssert.Clear, found[i][1, 1], 8);
        }
    }

    [Theory]
    [InlineData("png")]
    [InlineData("webp&lossless=true")]
    [InlineData("gif")]
    public async Task Convert_WithRepeatedFrames_PreservesTiming(string format)
    {
        var source = PngFile.Animated([Solid(0), Solid(1), Solid(1), Solid(2), Solid(2), Solid(2)]);

        var result = await kernels.ConvertAsync(source, "width=4&format=" + format);

        var shown = format == "png" ? (await kernels.ConvertAsync(result.Bytes, "format=gif")).Bytes : result.Bytes;
        using var frames = new MagickImageCollection(shown);
        Assert.Equal([100, 200, 300], frames.Select(one => one.AnimationDelay * 1000.0 / one.AnimationTicksPerSecond));
        Assert.Equal(Colors, Raster.Frames(shown).Select(frame => frame[2, 2]), (a, b) => ColorAssert.IsNear(a, b, 8));
    }

    [Fact]
    public async Task Convert_WhenAllFramesAreEqual_ProducesThatImage()
    {
        var found = await kernels.RasterAsync(PngFile.Animated([Solid(1), Solid(1), Solid(1)]), "");

        ImageComparison.AssertMatches(Solid(1), found, Tolerance.Exact);
    }

    [Theory]
    [InlineData("animation=first", 1)]
    [InlineData("format=jpeg", 1)]
    [InlineData("format=gif", 2)]
    public async Task Convert_WithPoster_StartsWithTheFirstFrame(string transform, int frames)
    {
        var result = await kernels.ConvertAsync(PngFile.Animated([Solid(1), Solid(2)], poster: Solid(0)), transform);

        Assert.Equal(frames, result.Frames);
        ColorAssert.Near(Colors[1], Raster.From(result.Bytes)[4, 4], 8);
    }

    [Fact]
    public async Task Convert_FromGifToPng_ProducesStillImage()
    {
        using var frames = new MagickImageCollection(
            Colors.Select(color => new MagickImage(new MagickColor(color.Red, color.Green, color.Blue), 8, 8)));

        var result = await kernels.ConvertAsync(frames.ToByteArray(MagickFormat.Gif), "format=png");

        Assert.Equal(1, result.Frames);
    }

    [Fact]
    public async Task Convert_WhenTruncated_IsDamaged()
    {
        var sticker = Sticker();

        var outcome = await kernels.TryAsync(sticker[..(sticker.Length - 60)], "width=20");

        Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
    }

    private static Raster Solid(int color) => Raster.Paint(8, 8, (_, _) => Colors[color]);

    // A disc on a transparent background, with a different color in each of three frames.
    private static byte[] Sticker() => PngFile.Animated(
        [.. Colors.Select(color => Raster.Paint(40, 30, (x, y) =>
            ((x - 20) * (x - 20)) + ((y - 15) * (y - 15)) < 100 ? color : ColorAssert.Clear))]);
}
