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
    [InlineData("width=200&format=avif")]
    public async Task Graphic_IsEncodedByLibvips(string query)
    {
        var source = Raster.Paint(403, 301, (x, y) => Gray((x + y) / 4)).Encode(MagickFormat.Png24);

        var found = await kernels.RasterAsync(source, query);

        // Only libvips can record a resolution.
        Assert.Equal((await kernels.RasterAsync(source, query + "&dpi=72")).Rgba, found.Rgba);
    }

    [Fact]
    [Trait("Length", "slow")]
    public async Task Noise_BeyondTheEncodersLimit_IsEncodedByLibwebp()
    {
        var source = Draw("noise", 1700, 1700, new Random(1));

        var found = await kernels.RasterAsync(source.Encode(MagickFormat.Png24), "format=webp&quality=100");

        Assert.InRange(source.Error(found), 0, 2);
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
