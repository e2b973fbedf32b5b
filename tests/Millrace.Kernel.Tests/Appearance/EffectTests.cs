using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using Millrace.Testing;

namespace Millrace.Kernel.Tests.Appearance;

/// <summary>Tests the blur, sharpen, pixelate and grayscale parameters.</summary>
public sealed class EffectTests(Kernels kernels)
{
    private static readonly Raster Noise = Raster.Noise(64, 48);

    // Every pixel format that the effects must handle, each with the same noise pattern.
    public static TheoryData<string> Kinds() => new("rgb", "gray", "gray-alpha", "rgb-alpha", "deep", "deep-alpha");

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Blur_LowersContrastAndKeepsBrightness(string kind)
    {
        var (plain, found) = await ConvertWithAndWithoutAsync(kind, "blur=2");

        Assert.True(found.Deviation() < plain.Deviation() / 3, $"{found.Deviation()} of {plain.Deviation()}");
        Assert.InRange(found.Mean(), plain.Mean() - 2, plain.Mean() + 2);
    }

    [Fact]
    public async Task Blur_WithUniformColor_ChangesNothing()
    {
        var plain = Raster.Paint(20, 20, (_, y) => new(201, 100, 50, (byte)(y < 10 ? 255 : 128)));

        var found = await kernels.RasterAsync(plain.Png(), "blur=3");

        for (var y = 0; y < 20; y++)
            ColorAssert.Near(plain[10, y], found[10, y] with { Alpha = plain[10, y].Alpha }, 0);
    }

    [Theory]
    [InlineData("blur={0}")]
    [InlineData("blur-areas={0},0,0,1,1")]
    [InlineData("progressive-blur={0},right,0,0.5")]
    public async Task Blur_OfAnOpaqueColor_ChangesNothing(string transform)
    {
        foreach (var sigma in (string[])["0.3", "0.7", "1", "2", "3", "5", "8", "13", "25", "41", "60", "100"])
            await AssertUnchangedAsync(transform.Replace("{0}", sigma, StringComparison.Ordinal));
    }

    [Fact]
    public Task Blur_OfAnOpaqueColorWithALargeSigma_ChangesNothing() => AssertUnchangedAsync("blur=150");

    [Fact]
    public async Task Blur_WithOpaqueAlpha_EqualsTheResultWithoutAlpha()
    {
        var expected = await kernels.RasterAsync(Noise.Encode(ImageMagick.MagickFormat.Png24), "blur=2");

        Assert.Equal(expected.Rgba, (await kernels.RasterAsync(Noise.Png(), "blur=2")).Rgba);
    }

    [Fact]
    public async Task Blur_WithLargerSigma_BlursMore()
    {
        var little = await kernels.RasterAsync(Noise.Png(), "blur=0.5");
        var much = await kernels.RasterAsync(Noise.Png(), "blur=5");

        Assert.True(much.Deviation() < little.Deviation() / 2);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Sharpen_IncreasesLocalContrastAndKeepsBrightness(string kind)
    {
        var soft = await kernels.RasterAsync(Noise.Png(), "blur=1.5");

        var (plain, found) = await ConvertWithAndWithoutAsync(kind, "sharpen=2", soft);

        Assert.True(found.Sharpness() > plain.Sharpness() * 1.05, $"{found.Sharpness()} of {plain.Sharpness()}");
        Assert.InRange(found.Mean(), plain.Mean() - 4, plain.Mean() + 4);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Pixelate_ProducesUniformBlocks(string kind)
    {
        var (plain, found) = await ConvertWithAndWithoutAsync(kind, "pixelate=10");

        Assert.Equal((64, 48), (found.Width, found.Height));
        for (var i = 0; i < 64 * 48; i++)
        {
            var (x, y) = (i % 64, i / 64);
            Assert.Equal(found[x / 10 * 10, y / 10 * 10], found[x, y]);
        }
        Assert.InRange(found.Mean(), plain.Mean() - 4, plain.Mean() + 4);
    }

    [Fact]
    public async Task Pixelate_WithBlocksLargerThanImage_ProducesOneColor()
    {
        var found = await kernels.RasterAsync(Noise.Png(), "pixelate=1000");

        Assert.Equal((64, 48), (found.Width, found.Height));
        Assert.True(found.Deviation() < 0.001);
        Assert.InRange(found.Mean(), Noise.Mean() - 3, Noise.Mean() + 3);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Grayscale_RemovesColor(string kind)
    {
        var (plain, found) = await ConvertWithAndWithoutAsync(kind, "grayscale=true");

        for (var i = 0; i < 64 * 48; i++)
        {
            var pixel = found[i % 64, i / 64];
            Assert.True(pixel.Red == pixel.Green && pixel.Green == pixel.Blue, pixel.ToString());
        }
        Assert.InRange(found.Mean(), plain.Mean() - 20, plain.Mean() + 20);
    }

    [Fact]
    public async Task Grayscale_WithPhotograph_MatchesImageMagick()
    {
        var source = TestFiles.Photo("p16-fossa.jpg");
        using var expected = new ImageMagick.MagickImage(source);
        expected.Grayscale(ImageMagick.PixelIntensityMethod.Rec709Luminance);

        var found = await kernels.RasterAsync(source, "grayscale=true&format=png");

        Assert.True(found.Error(Raster.From(expected)) < 4, $"Error {found.Error(Raster.From(expected))}");
    }

    [Fact]
    public async Task Effects_WhenCombined_PreserveSize()
    {
        var found = await kernels.RasterAsync(Noise.Png(), "blur=1&sharpen=1&pixelate=4&grayscale=true&width=32");

        Assert.Equal((32, 24), (found.Width, found.Height));
    }

    private async Task AssertUnchangedAsync(string transform)
    {
        foreach (var color in (Color[])[ColorAssert.White, new(250, 200, 131)])
        {
            var source = Raster.Paint(40, 24, (_, _) => color).Encode(ImageMagick.MagickFormat.Png24);

            var found = await kernels.RasterAsync(source, transform);

            Assert.Equal((transform, color, color), (transform, found[20, 12], found[39, 23]));
        }
    }

    private async Task<(Raster Plain, Raster Found)> ConvertWithAndWithoutAsync(
        string kind, string transform, Raster? picture = null)
    {
        var source = Encoded(kind, picture ?? Noise);
        var plain = await kernels.RasterAsync(source, "format=png");
        return (plain, await kernels.RasterAsync(source, transform + "&format=png"));
    }

    private static byte[] Encoded(string kind, Raster picture) => kind switch
    {
        "gray" => PngFile.Gray(picture),
        "gray-alpha" => PngFile.GrayAlpha(picture),
        "deep" => PngFile.Rgb16(picture),
        "deep-alpha" => PngFile.Rgba16(picture),
        "rgb-alpha" => picture.Png(),
        _ => PngFile.With(picture),
    };
}
