using ImageMagick;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Resizing;

/// <summary>Tests the auto-orient, rotate and flip parameters.</summary>
public sealed class OrientationTests(Kernels kernels)
{
    private static readonly Raster Noise = Raster.Noise(30, 20);

    public static MatrixTheoryData<int, string> Turns() =>
        new([0, 90, 180, 270], ["none", "horizontal", "vertical", "both"]);

    [Theory]
    [MemberData(nameof(Turns))]
    public async Task RotateThenFlip_MatchesImageMagick(int degrees, string flip)
    {
        using var expected = Noise.ToMagick();
        expected.Rotate(degrees);
        if (flip is "horizontal" or "both") expected.Flop();
        if (flip is "vertical" or "both") expected.Flip();
        expected.ResetPage();

        var found = await kernels.RasterAsync(Noise.Png(), $"rotate={degrees}&flip={flip}");

        Assert.Equal(0, found.Error(Raster.From(expected)));
    }

    [Theory]
    [MemberData(nameof(Turns))]
    public async Task RotateThenFlip_WithScaling_MatchesTwoStepResult(int degrees, string flip)
    {
        var turn = $"rotate={degrees}&flip={flip}";
        var photo = TestFiles.Photo("p16-fossa.jpg");

        var whole = await kernels.ConvertAsync(photo, $"width=400&height=400&format=png&{turn}");
        var small = await kernels.RasterAsync(photo, $"width=100&height=100&format=png&{turn}");

        var expected = await kernels.RasterAsync(whole.Bytes, "width=100&height=100");
        Assert.True(small.Error(expected) < 4, $"Error {small.Error(expected)}");
    }

    [Fact]
    public async Task Rotate_AppliesBeforeResizing()
    {
        var found = await kernels.RasterAsync(Noise.Png(), "rotate=90&width=10");

        Assert.Equal((10, 15), (found.Width, found.Height));
    }

    public static TheoryData<int> Orientations() => [.. Enumerable.Range(1, 8)];

    [Theory]
    [MemberData(nameof(Orientations))]
    public async Task AutoOrient_WithEachOrientation_MatchesImageMagick(int orientation)
    {
        var source = Tagged(orientation);
        using var expected = new MagickImage(source);
        expected.AutoOrient();

        var found = await kernels.RasterAsync(source, "format=png");
        var scaled = await kernels.RasterAsync(source, $"width={expected.Width / 2}&format=png");
        var left = await kernels.RasterAsync(source, "auto-orient=false&format=png");

        Assert.True(found.Error(Raster.From(expected)) < 2, "The full-size result differs.");
        expected.Resize(Exactly(scaled));
        Assert.True(scaled.Error(Raster.From(expected)) < 8, "The scaled result differs.");
        Assert.True(left.Error(Raster.From(source)) < 2, "The result with auto-orient=false differs from the source.");
        Assert.Equal(orientation, (int)new MagickImage(source).Orientation);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(9)]
    [InlineData(65_535)]
    public async Task AutoOrient_WithInvalidOrientation_LeavesImageUnchanged(int orientation)
    {
        var source = Tagged(orientation);

        var found = await kernels.RasterAsync(source, "format=png");
        var scaled = await kernels.RasterAsync(source, "width=64&format=png");

        Assert.True(found.Error(Raster.From(source)) < 2);
        Assert.Equal((64, 40), (scaled.Width, scaled.Height));
    }

    private static MagickGeometry Exactly(Raster raster) =>
        new((uint)raster.Width, (uint)raster.Height) { IgnoreAspectRatio = true };

    // Uses flat color blocks, which survive JPEG compression.
    private static byte[] Tagged(int orientation)
    {
        var noise = Raster.Noise(8, 5, seed: 3);
        return Oriented.Jpeg(Raster.Paint(128, 80, (x, y) => noise[x / 16, y / 16]), orientation);
    }
}
