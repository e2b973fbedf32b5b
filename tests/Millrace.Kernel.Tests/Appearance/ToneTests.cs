using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>
/// Tests the brightness, contrast, saturation, monochrome, duotone, colorize and gradient parameters.
/// </summary>
public sealed class ToneTests(Kernels kernels)
{
    private static readonly Color Brick = new(200, 100, 60);

    [Theory]
    [InlineData("brightness=30", 230, 130, 90)]
    [InlineData("brightness=-80", 120, 20, 0)]
    [InlineData("contrast=0", 128, 128, 128)]
    [InlineData("contrast=1.5", 236, 86, 26)]
    [InlineData("contrast=0.5&brightness=10", 174, 124, 104)]
    [InlineData("saturation=0", 118, 118, 118)]
    [InlineData("saturation=2", 255, 82, 2)]
    [InlineData("monochrome=1,b3b3b3", 118, 118, 118)]
    [InlineData("monochrome=0.5,b3b3b3", 159, 109, 89)]
    [InlineData("monochrome=1,0000ff", 108, 108, 255)]
    [InlineData("duotone=1,000000,ff0000", 118, 0, 0)]
    [InlineData("duotone=1,0000ff,0000ff", 0, 0, 255)]
    [InlineData("colorize=1,00ff00", 0, 255, 0)]
    [InlineData("colorize=0.5,000000", 100, 50, 30)]
    public async Task Tone_ProducesExpectedColor(string transform, int red, int green, int blue)
    {
        var found = await kernels.RasterAsync(Raster.Paint(8, 6, (_, _) => Brick).Png(), transform);

        ColorAssert.Near(new Color((byte)red, (byte)green, (byte)blue), found[4, 3], 1);
    }

    [Theory]
    [InlineData("colorize=1,00ff00", 255)]
    [InlineData("colorize=1,00ff00,keep-alpha", 0)]
    [InlineData("brightness=30", 0)]
    [InlineData("duotone=1,0000ff,0000ff", 0)]
    public async Task Tone_WithTransparentPixels_PreservesAlphaUnlessOverlaid(string transform, int alpha)
    {
        var found = await kernels.RasterAsync(Raster.Paint(8, 6, (_, _) => ColorAssert.Clear).Png(), transform);

        Assert.Equal(alpha, found[4, 3].Alpha);
    }

    [Theory]
    [InlineData("down", 10, 0, 10, 20)]
    [InlineData("up", 10, 20, 10, 0)]
    [InlineData("right", 0, 10, 20, 10)]
    [InlineData("left", 20, 10, 0, 10)]
    public async Task Gradient_FadesInGivenDirection(string direction, int fromX, int fromY, int toX, int toY)
    {
        var white = Raster.Paint(21, 21, (_, _) => ColorAssert.White).Png();

        var whole = await kernels.RasterAsync(white, $"gradient=1,000000,{direction},0,1");
        var late = await kernels.RasterAsync(white, $"gradient=0.5,000000,{direction},0.75,1");

        ColorAssert.Near(ColorAssert.White, whole[fromX, fromY], 1);
        ColorAssert.Near(new Color(128, 128, 128), whole[10, 10], 2);
        ColorAssert.Near(ColorAssert.Black, whole[toX, toY], 1);
        ColorAssert.Near(ColorAssert.White, late[10, 10], 1);
        ColorAssert.Near(new Color(128, 128, 128), late[toX, toY], 2);
    }
}
