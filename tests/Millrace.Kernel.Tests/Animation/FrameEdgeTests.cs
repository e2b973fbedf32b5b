using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Animation;

/// <summary>Tests the boundaries between frames and the areas that no frame covers.</summary>
public sealed class FrameEdgeTests(Kernels kernels)
{
    [Theory]
    [InlineData("width=80&enlarge=true")]
    [InlineData("width=16")]
    public async Task Resize_DoesNotBleedBetweenFrames(string transform)
    {
        // Each frame has a line along its bottom edge, which must not bleed into the top of the next frame.
        Color[] inks = [ColorAssert.Red, ColorAssert.Green, ColorAssert.Blue];
        using var frames = new MagickImageCollection(inks.Select(
            ink => Frame(Raster.Paint(40, 40, (_, y) => y == 39 ? ink : ColorAssert.Clear))));
        var source = frames.ToByteArray(MagickFormat.WebP);

        var found = Raster.Frames((await kernels.ConvertAsync(source, transform + "&lossless=true")).Bytes);

        Assert.Equal(3, found.Count);
        Assert.All(found, frame => Assert.Equal(0, frame[frame.Width / 2, 0].Alpha));
        Assert.All(found, frame => Assert.True(frame[frame.Width / 2, frame.Height - 1].Alpha > 80));
    }

    [Theory]
    [InlineData("format=png")]
    [InlineData("width=20&format=png")]
    [InlineData("format=webp&lossless=true")]
    [InlineData("")]
    public async Task Screen_OutsideFirstFrame_IsTransparent(string transform)
    {
        var found = Raster.Frames((await kernels.ConvertAsync(CreatePartiallyCoveredGif(), transform)).Bytes)[0];

        Assert.Equal(0, found[found.Width - 2, found.Height - 2].Alpha);
        ColorAssert.Near(ColorAssert.Red, found[found.Width / 8, found.Height / 8], 8);
    }

    private static MagickImage Frame(Raster raster)
    {
        var frame = raster.ToMagick();
        frame.AnimationDelay = 10;
        frame.GifDisposeMethod = GifDisposeMethod.Background;
        frame.Settings.SetDefine(MagickFormat.WebP, "lossless", true);
        return frame;
    }

    // A 40 × 40 logical screen with a 10 × 10 frame in one corner and no transparent color.
    private static byte[] CreatePartiallyCoveredGif()
    {
        using var image = Raster.Paint(10, 10, (_, _) => ColorAssert.Red).ToMagick();
        image.HasAlpha = false;
        var gif = image.ToByteArray(MagickFormat.Gif87);
        (gif[6], gif[8]) = (40, 40);
        return gif;
    }
}
