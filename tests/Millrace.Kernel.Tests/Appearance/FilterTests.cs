using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>Tests the unsharp, blur-areas and progressive-blur parameters.</summary>
public sealed class FilterTests(Kernels kernels)
{
    private static readonly byte[] Photo = TestFiles.Photo("p16-fossa.jpg");
    private static readonly Raster Noise = Raster.Noise(80, 60);

    [Fact]
    public async Task Unsharp_AfterDownscaling_Sharpens()
    {
        var plain = await kernels.RasterAsync(Photo, "width=200&format=png");

        var sharper = await kernels.RasterAsync(Photo, "width=200&format=png&unsharp=1,24");
        var sharpest = await kernels.RasterAsync(Photo, "width=200&format=png&unsharp=1,6");

        Assert.True(plain.Sharpness() < sharper.Sharpness());
        Assert.True(sharper.Sharpness() < sharpest.Sharpness());
        Assert.InRange(sharper.Mean(), plain.Mean() - 2, plain.Mean() + 2);
    }

    [Theory]
    [InlineData("")]
    [InlineData("width=200&sharpen=1&")]
    [InlineData("width=2000&enlarge=true&")]
    public async Task Unsharp_InOtherCases_RequiresAlways(string transform)
    {
        var plain = await kernels.ConvertAsync(Noise.Png(), transform);

        Assert.Equal(plain.Bytes, (await kernels.ConvertAsync(Noise.Png(), transform + "unsharp=1,24")).Bytes);
        var always = await kernels.ConvertAsync(Noise.Png(), transform + "unsharp=1,24,always");
        Assert.NotEqual(plain.Bytes, always.Bytes);
    }

    // The area is the top-left quadrant of the source image, and must move with each rotation, flip or crop.
    [Theory]
    [InlineData("", 0, 0, 40, 30)]
    [InlineData("rotate=90", 30, 0, 30, 40)]
    [InlineData("rotate=180", 40, 30, 40, 30)]
    [InlineData("rotate=270", 0, 40, 30, 40)]
    [InlineData("flip=horizontal", 40, 0, 40, 30)]
    [InlineData("rotate=90&flip=vertical", 30, 40, 30, 40)]
    [InlineData("crop=20,15,40,30", 0, 0, 20, 15)]
    [InlineData("crop=50,40,30,20", 0, 0, 0, 0)]
    [InlineData("width=160&enlarge=true", 0, 0, 80, 60)]
    [InlineData("width=40&height=60&fit=cover", 0, 0, 20, 30)]
    public async Task BlurAreas_UseSourceCoordinates(string transform, int left, int top, int width, int height)
    {
        var plain = await kernels.RasterAsync(Noise.Png(), transform);

        var found = await kernels.RasterAsync(Noise.Png(), $"{transform}&blur-areas=10,0,0,0.5,0.5");

        Assert.Equal((plain.Width, plain.Height), (found.Width, found.Height));
        for (var i = 0; i < found.Width * found.Height; i++)
        {
            var (x, y) = (i % found.Width, i / found.Width);
            var isInside = x >= left && x < left + width && y >= top && y < top + height;
            if (!isInside) Assert.Equal(plain[x, y], found[x, y]);
        }
        if (width > 0)
        {
            var area = found.Crop(left, top, width, height);
            Assert.True(area.Deviation() < plain.Crop(left, top, width, height).Deviation() / 3);
        }
    }

    [Theory]
    [InlineData("down", 0, 0, 0, 50)]
    [InlineData("up", 0, 50, 0, 0)]
    [InlineData("right", 0, 0, 70, 0)]
    [InlineData("left", 70, 0, 0, 0)]
    [InlineData("45", 70, 0, 0, 50)]
    public async Task ProgressiveBlur_FollowsDirection(string direction, int sharpX, int sharpY, int blurX, int blurY)
    {
        var found = await kernels.RasterAsync(Noise.Png(), $"progressive-blur=10,{direction},0,1");

        var (sharp, blurred) = (found.Crop(sharpX, sharpY, 10, 10), found.Crop(blurX, blurY, 10, 10));
        Assert.True(blurred.Deviation() < sharp.Deviation() / 3, $"{blurred.Deviation()}, {sharp.Deviation()}");
    }

    [Fact]
    public async Task ProgressiveBlur_BeforeItsStart_ChangesNothing()
    {
        var found = await kernels.RasterAsync(Noise.Png(), "progressive-blur=10,down,0.5,1");

        Assert.Equal(0, found.Crop(0, 0, 80, 30).Error(Noise.Crop(0, 0, 80, 30)));
    }

    [Fact]
    public async Task Filters_WithTransparentPixels_PreserveAlpha()
    {
        var source = Raster.Paint(40, 40, (x, _) => x < 20 ? ColorAssert.Clear : ColorAssert.Red).Png();

        var found = await kernels.RasterAsync(source, "unsharp=1,24,always&blur-areas=5,0,0,1,0.2&sharpen=1");

        Assert.Equal((0, 255), (found[5, 30].Alpha, found[35, 30].Alpha));
        ColorAssert.Near(ColorAssert.Red, found[35, 30], 4);
        ColorAssert.Near(ColorAssert.Red with { Alpha = found[20, 4].Alpha }, found[20, 4], 4);
    }
}
