using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>
/// Tests size parameters other than width and height, gravity offsets, and the gravity of individual steps.
/// </summary>
public sealed class FittedSizeTests(Kernels kernels)
{
    private static readonly Raster Noise = Raster.Noise(60, 40);
    private static readonly byte[] Png = Noise.Png();

    [Theory]
    [InlineData("width=90&height=20&fit=cover-down", 60, 13)]
    [InlineData("width=30&height=20&fit=auto", 30, 20)]
    [InlineData("width=20&height=30&fit=auto", 20, 13)]
    [InlineData("width=30&fit=stretch", 30, 40)]
    [InlineData("width=90&height=40&fit=stretch", 60, 27)]
    [InlineData("min-width=90", 90, 60)]
    [InlineData("width=30&zoom=1,2", 30, 40)]
    [InlineData("width=30&density=4&padding=1", 64, 44)]
    [InlineData("width=10&height=40&extend-ratio=true", 10, 40)]
    [InlineData("width=30&rotate=90&min-height=50", 30, 50)]
    [InlineData("side-limit=30&padding=5", 30, 21)]
    public async Task Convert_ProducesRequestedSize(string transform, int width, int height)
    {
        var found = await kernels.RasterAsync(Png, transform);

        Assert.Equal((width, height), (found.Width, found.Height));
    }

    [Theory]
    [InlineData("width=20&height=40&fit=cover&gravity=west,7,0", 7, 0, 20, 40)]
    [InlineData("width=20&height=40&fit=cover&gravity=east,10%25,0", 34, 0, 20, 40)]
    [InlineData("crop=20,10&crop-gravity=south-east,3,4", 37, 26, 20, 10)]
    [InlineData("crop=40,40&crop-gravity=west&width=20&height=40&fit=cover&gravity=east", 20, 0, 20, 40)]
    [InlineData("width=90&height=20&fit=cover-down&gravity=north", 0, 0, 60, 13)]
    [InlineData("min-width=60&width=20&gravity=west", 0, 0, 20, 40)]
    [InlineData("crop=20,10&crop-ratio=1&gravity=north-west", 0, 0, 10, 10)]
    [InlineData("crop=20,10&crop-ratio=1,grow&gravity=south-east", 40, 20, 20, 20)]
    public async Task Gravity_KeepsExactRegion(string transform, int x, int y, int width, int height)
    {
        var found = await kernels.RasterAsync(Png, transform);

        Assert.Equal(0, found.Error(Noise.Crop(x, y, width, height)));
    }

    [Theory]
    [InlineData("width=80&height=60&fit=contain&gravity=north-west,5,6", 80, 60, 5, 6)]
    [InlineData("width=80&height=40&fit=cover&extend=true&gravity=west&extend-gravity=east,2,0", 80, 40, 18, 0)]
    [InlineData("width=120&height=120&extend-ratio=true&extend-gravity=south", 60, 60, 0, 20)]
    public async Task Extend_PositionsImageByGravity(string transform, int width, int height, int x, int y)
    {
        var found = await kernels.RasterAsync(Png, transform + "&background=00ff00");

        Assert.Equal((width, height), (found.Width, found.Height));
        Assert.Equal(0, found.Crop(x, y, 60, 40).Error(Noise));
        ColorAssert.Near(ColorAssert.Green, found[x > 0 ? x - 1 : x, y > 0 ? y - 1 : y], 0);
    }
}
