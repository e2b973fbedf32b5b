using ImageMagick;
using Millrace.Imaging.Info;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests GIF files whose frames cover only a part of the screen, as optimizers write them.</summary>
public sealed class GifCanvasTests(Kernels kernels)
{
    private static readonly Color[] Colors = [ColorAssert.Red, ColorAssert.Green, ColorAssert.Blue];

    [Theory]
    [InlineData(640, 480)]
    [InlineData(800, 600)]
    [InlineData(2100, 90)]
    [InlineData(90, 2100)]
    [InlineData(300, 200)]
    public async Task Sticker_KeepsItsScreenFramesAndTiming(int width, int height)
    {
        var gif = CreateSticker(width, height);

        var result = (await kernels.ConvertAsync(gif, "")).Bytes;
        var last = await kernels.RasterAsync(gif, "page=2&format=png");
        var info = await kernels.DescribeAsync(gif, new(InfoParts.Alpha, 0, 0, 0) { Page = 1 });

        var (expected, found) = (Raster.Frames(gif), Raster.Frames(result));
        Assert.Equal(expected.Count, found.Count);
        Assert.All(found, (frame, i) => ImageComparison.AssertMatches(expected[i], frame, Tolerance.Rounding));
        ImageComparison.AssertMatches(expected[2], last, Tolerance.Exact);
        using var frames = new MagickImageCollection(result);
        Assert.Equal([10u, 20u, 30u], frames.Select(frame => frame.AnimationDelay));
        Assert.Equal((width, height), (info.Width, info.Height));
    }

    private static byte[] CreateSticker(int width, int height)
    {
        using var frames = new MagickImageCollection(Colors.Select((color, i) =>
        {
            var frame = Raster.Paint(20, 20, (x, y) => x + y < 9 ? ColorAssert.Clear : color).ToMagick();
            frame.Page = new MagickGeometry((i + 1) * width / 5, (i + 1) * height / 5, (uint)width, (uint)height);
            frame.GifDisposeMethod = GifDisposeMethod.Background;
            frame.AnimationDelay = (uint)(10 * (i + 1));
            return frame;
        }));
        return frames.ToByteArray(MagickFormat.Gif);
    }
}
