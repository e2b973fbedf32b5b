using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>
/// Tests Millrace's WebP encoder with libwebp's decoder. Each block is predicted from the previous ones, so a
/// prediction or transform that differs from the decoder's causes errors that grow across the image.
/// </summary>
public sealed class WebpEncoderTests(Kernels kernels)
{
    private const string ThroughLibwebp = "&effort=5";

    [Theory]
    [InlineData("noise")]
    [InlineData("checks")]
    [InlineData("rings")]
    [InlineData("diagonals")]
    [InlineData("flat")]
    public async Task AnySize_AtHighestQuality_KeepsEveryPixel(string pattern)
    {
        var random = new Random(3);
        (int, int)[] sizes =
            [(1, 1), (16, 16), (17, 33), (1, 70), (70, 1), (random.Next(90, 200), random.Next(90, 200))];
        foreach (var (width, height) in sizes)
        {
            var source = Draw(pattern, width, height, random);

            // A PNG of these patterns would count as a graphic, which libwebp encodes.
            var found = await kernels.RasterAsync(source.Encode(MagickFormat.Bmp3), "format=webp&quality=100");

            Assert.Equal((width, height), (found.Width, found.Height));
            Assert.InRange(source.Rgba.Zip(found.Rgba, (one, other) => Math.Abs(one - other)).Max(), 0, 6);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(40)]
    [InlineData(79)]
    [InlineData(95)]
    public async Task Photograph_HasAboutTheSizeAndErrorOfLibwebp(int quality)
    {
        var (photo, query) = (TestFiles.Photo("p2x-kodak5.jpg"), $"width=333&format=webp&quality={quality}");
        var ideal = await kernels.RasterAsync(photo, "width=333&format=png&palette=false");

        var found = (await kernels.ConvertAsync(photo, query)).Bytes;

        var expected = (await kernels.ConvertAsync(photo, query + ThroughLibwebp)).Bytes;
        Assert.NotEqual(expected, found);
        Assert.InRange((double)found.Length / expected.Length, 0.7, 1.3);
        Assert.InRange(ideal.Error(Raster.From(found)) / ideal.Error(Raster.From(expected)), 0.7, 1.15);
    }

    [Theory]
    [InlineData("p02-friends.jpg")]
    [InlineData("p08-sunset.jpg")]
    public async Task Photograph_IsNoBlockierThanWithLibwebp(string name)
    {
        const string query = "width=640&format=webp";

        var found = await kernels.RasterAsync(TestFiles.Photo(name), query);

        var expected = await kernels.RasterAsync(TestFiles.Photo(name), query + ThroughLibwebp);
        Assert.InRange(GetBlockiness(found), 0.9, GetBlockiness(expected));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(133, 71)]
    public async Task Alpha_IsExactAndHiddenColorsDoNotShow(int width, int height)
    {
        var source = Raster.Paint(width, height, (x, y) => x + y > 90
            ? new Color(0, 255, 0, 0)
            : new Color(200, 40, 90, (byte)(255 - y)));

        var found = await kernels.ConvertAsync(source.Encode(MagickFormat.Tiff), "format=webp&quality=90");

        Assert.True(found.Route.EncodesPlanes);
        var raster = Raster.From(found.Bytes);
        Assert.Equal(source.Rgba.Where((_, i) => i % 4 == 3), raster.Rgba.Where((_, i) => i % 4 == 3));
        ImageComparison.AssertMatches(source, raster, new(1, 3, 3));
    }

    [Theory]
    [InlineData(1, 300)]
    [InlineData(2, 90)]
    [InlineData(700, 1)]
    [InlineData(311, 257)]
    public async Task Alpha_OfAnyPattern_IsExact(int width, int height)
    {
        var random = new Random(5);
        var tile = random.GetItems<byte>([0, 9, 128, 255], 53);
        Func<int, int, int>[] patterns =
        [
            (_, _) => 0, (_, _) => 77, (x, y) => (x + y) % 2 * 255, (x, y) => (3 * x) + (5 * y),
            (_, _) => random.Next(), (x, y) => tile[(x + (7 * y)) % tile.Length],
            (x, y) => (int)double.Hypot(x - 99, y - 99) / 9 * 40,
            // Each value is half as frequent as the one before, which needs the longest codes.
            (x, y) => x % 2 == 0 ? int.TrailingZeroCount(1 + (x / 2) + (y * width)) : random.Next(20, 60),
        ];
        foreach (var pattern in patterns)
        {
            var source = Raster.Paint(width, height, (x, y) => new Color(200, 40, 90, (byte)pattern(x, y)));

            var found = await kernels.ConvertAsync(source.Encode(MagickFormat.Tiff), "format=webp");

            Assert.True(found.Route.EncodesPlanes);
            Assert.Equal(
                source.Rgba.Where((_, i) => i % 4 == 3), Raster.From(found.Bytes).Rgba.Where((_, i) => i % 4 == 3));
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Animation_IsEncodedFrameByFrameOnlyIfEverythingChanges(bool isMoving)
    {
        var photo = Raster.From(TestFiles.Photo("p2x-kodak5.jpg"));
        using var frames = new MagickImageCollection(Enumerable.Range(0, 3).Select(i => Raster.Paint(
            101, 67, (x, y) => photo[x + 200 + (isMoving || x < 20 ? 9 * i : 0), y + 200]).ToMagick()));
        for (var i = 0; i < frames.Count; i++)
            (frames[i].AnimationDelay, frames[i].AnimationIterations) = (5 + (uint)i, 4);
        var gif = frames.ToByteArray(MagickFormat.Gif);

        var found = await kernels.ConvertAsync(gif, "format=webp&quality=95");

        Assert.Equal(isMoving, found.Route.EncodesPlanes);
        using var result = new MagickImageCollection(found.Bytes);
        Assert.Equal([50, 60, 70], result.Select(one => one.AnimationDelay * 1000.0 / one.AnimationTicksPerSecond));
        Assert.All(result, one => Assert.Equal(4u, one.AnimationIterations));
        foreach (var (expected, frame) in Raster.Frames(gif).Zip(Raster.Frames(found.Bytes)))
            ImageComparison.AssertMatches(expected, frame, Tolerance.Lossy);
    }

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(255, 255, 255)]
    [InlineData(255, 0, 0)]
    [InlineData(20, 90, 240)]
    public async Task FlatColor_IsPreserved(byte red, byte green, byte blue)
    {
        var source = Raster.Paint(50, 40, (_, _) => new Color(red, green, blue));

        var found = await kernels.RasterAsync(source.Encode(MagickFormat.Png24), "format=webp");

        Assert.InRange(source.Rgba.Zip(found.Rgba, (one, other) => Math.Abs(one - other)).Max(), 0, 2);
    }

    [Theory]
    [InlineData("width=200&format=webp")]
    [InlineData("format=webp")]
    public async Task Graphic_IsEncodedByLibvips(string query)
    {
        var source = Raster.Paint(403, 301, (x, y) => Gray((x + y) / 4)).Encode(MagickFormat.Png24);

        var found = await kernels.RasterAsync(source, query);

        // Only libvips can record a resolution.
        Assert.Equal((await kernels.RasterAsync(source, query + "&dpi=72")).Rgba, found.Rgba);
    }

    [Fact]
    public async Task Noise_BeyondTheEncodersLimit_IsEncodedByLibwebp()
    {
        var source = Draw("noise", 1700, 1700, new Random(1));

        var found = await kernels.RasterAsync(source.Encode(MagickFormat.Png24), "format=webp&quality=100");

        Assert.InRange(source.Error(found), 0, 2);
    }

    // The mean step across every eighth column boundary, divided by that across odd boundaries.
    private static double GetBlockiness(Raster raster)
    {
        var steps = new double[8];
        for (var y = 0; y < raster.Height; y++)
        {
            for (var x = 8; x < raster.Width; x++)
                steps[x % 8] += Math.Abs(raster[x, y].Green - raster[x - 1, y].Green);
        }
        return steps[0] / steps.Where((_, i) => i % 2 == 1).Average();
    }

    // The patterns are gray, because WebP always halves the resolution of color.
    private static Raster Draw(string pattern, int width, int height, Random random) =>
        Raster.Paint(width, height, (x, y) => Gray(pattern switch
        {
            "noise" => random.Next(256),
            "checks" => ((x / 16) + (y / 16) + (x > 64 ? x : 0)) % 2 * 255,
            "rings" => 127 + (int)(127 * Math.Cos(((x * x) + (y * y)) / 300.0)),
            "diagonals" => ((x * ((y / 24 % 5) - 2)) + (y * (1 + (x / 24 % 2))) + 1000) / 3 % 2 * 200,
            _ => 200,
        }));

    private static Color Gray(int value) => new((byte)value, (byte)value, (byte)value);
}
