using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;
using NetVips;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Compares the operations that Millrace implements for speed with those of libvips.</summary>
public sealed class PixelShortcutTests(Kernels kernels)
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Cmyk_HasTheColorsOfLibvips(int seed)
    {
        var inks = new byte[64 * 64 * 4];
        new Random(seed).NextBytes(inks);
        // The first pixels are the combinations of no ink and full ink.
        for (var i = 0; i < 64; i++) inks[i] = (byte)(255 * (((i / 4) >> (i % 4)) & 1));
        var plain = Image.NewFromMemory(inks, 64, 64, 4, Enums.BandFormat.Uchar)
            .Copy(interpretation: Enums.Interpretation.Cmyk);
        // There are more profiles than the kernel keeps tables for.
        foreach (var profile in (IColorProfile?[])[ColorProfiles.USWebCoatedSWOP, null, ColorProfiles.CoatedFOGRA39])
        {
            var source = profile is null
                ? plain
                : plain.Mutate(image => image.Set(GValue.BlobType, "icc-profile-data", profile.ToByteArray()));

            var found = await kernels.ConvertAsync(source.TiffsaveBuffer(), "format=png");

            var expected = source.IccTransform(
                "srgb", intent: Enums.Intent.Relative, blackPointCompensation: true, embedded: true,
                inputProfile: "cmyk");
            Assert.InRange((Image.NewFromBuffer(found.Bytes) - expected).Abs().Max(), 0, 1);
        }
    }

    [Theory]
    [InlineData(131, 67, 33, 17)]
    [InlineData(32, 64, 31, 8)]
    [InlineData(96, 45, 96, 9)]
    [InlineData(7, 300, 2, 121)]
    public async Task OpaquePng_IsReducedAsByLibvips(int width, int height, int toWidth, int toHeight)
    {
        var source = Raster.Noise(width, height).Encode(MagickFormat.Png24);
        var query = $"width={toWidth}&height={toHeight}&fit=fill&format=png";

        var found = await kernels.RasterAsync(source, query);

        var expected = Image.NewFromBuffer(source).Cast(Enums.BandFormat.Float)
            .Resize((double)toWidth / width, vscale: (double)toHeight / height, gap: 0).Rint()
            .Cast(Enums.BandFormat.Uchar);
        ImageComparison.AssertMatches(Raster.From(expected.PngsaveBuffer()), found, Tolerance.Rounding);
        // Another decoder reads an interlaced file.
        var interlaced = Image.NewFromBuffer(source).PngsaveBuffer(interlace: true);
        Assert.Equal(found.Rgba, (await kernels.RasterAsync(interlaced, query)).Rgba);
    }

    // Rounding noise is invisible, but makes the file several times as large.
    [Theory]
    [InlineData(false, 3)]
    [InlineData(true, 3)]
    [InlineData(false, 4)]
    [InlineData(true, 4)]
    public async Task Gradient_KeepsItsEqualRowsOrColumnsEqual(bool isVertical, int bands)
    {
        var ramp = Image.Xyz(800, 800)[isVertical ? 1 : 0];
        var colors = (ramp * [0.25, 0.125, 0.07, 0] + [20, 100, 60, 200]).ExtractBand(0, bands);
        var source = colors.Cast(Enums.BandFormat.Uchar).Copy(interpretation: Enums.Interpretation.Srgb);

        foreach (var width in (int[])[700, 550, 333])
        {
            var result = await kernels.ConvertAsync(source.PngsaveBuffer(), $"width={width}&format=png");

            var found = Image.NewFromBuffer(result.Bytes);
            var first = isVertical
                ? found.Crop(0, 0, 1, width).Replicate(width, 1)
                : found.Crop(0, 0, width, 1).Replicate(1, width);
            Assert.Equal((width, 0), (width, (found - first).Abs().Max()));
        }
    }

    [Theory]
    [InlineData(61, 43, 1)]
    [InlineData(40, 33, 5)]
    [InlineData(5, 3, 9)]
    public async Task TransparentImage_IsBlurredAsByLibvips(int width, int height, int sigma)
    {
        var source = CreateMark(width, height).Png();

        var found = await kernels.RasterAsync(source, $"blur={sigma}&format=png");

        var expected = Image.NewFromBuffer(source).Premultiply().Gaussblur(sigma).Unpremultiply().Rint()
            .Cast(Enums.BandFormat.Uchar);
        ImageComparison.AssertMatches(Raster.From(expected.PngsaveBuffer()), found, new(0.1, 1, 1));
    }

    [Theory]
    [InlineData("subsampling=off&watermark-gravity=north-west&watermark-margin=3")]
    [InlineData("subsampling=on&watermark-gravity=north-west&watermark-margin=3")]
    [InlineData("subsampling=on&watermark-gravity=north-west&watermark-margin=4&watermark-opacity=60")]
    [InlineData("subsampling=on&watermark-gravity=south-east")]
    [InlineData("subsampling=on&watermark-tiles=3,5")]
    public async Task Watermark_IsDrawnOnPlanesAsByLibvips(string options)
    {
        var photo = Raster.Paint(202, 150, (x, y) => new((byte)(40 + (x / 2)), (byte)(60 + y), 110));
        var (source, mark) = (photo.Encode(MagickFormat.Jpeg), CreateMark(30, 22).Png());
        var query = "width=101&quality=100&watermark=upload&" + options;

        var found = await kernels.ConvertAsync(source, query, mark);

        var expected = await kernels.ConvertAsync(source, query + "&thumbnail=true", mark);
        Assert.Equal(("fast", "fast_encoder"), (found.Route.Name, expected.Route.Name));
        ImageComparison.AssertMatches(Raster.From(expected.Bytes), Raster.From(found.Bytes), new(1, 2, 2));
    }

    [Fact]
    public async Task Watermark_OnLargePlanes_IsConvertedToTheKeptProfile()
    {
        const string Query = "width=2100&enlarge=true&quality=98&color=keep&watermark=upload&watermark-scale=100";
        var red = Raster.Paint(8, 8, (_, _) => new(200, 50, 50));
        using var photo = red.ToMagick();
        photo.SetProfile(ColorProfiles.AdobeRGB1998);

        var found = await kernels.ConvertAsync(photo.ToByteArray(MagickFormat.Jpeg), Query, red.Png());

        Assert.Equal("fast", found.Route.Name);
        var color = Image.NewFromBuffer(found.Bytes).Crop(1000, 1000, 1, 1).IccTransform("srgb")[0, 0];
        ColorAssert.Near(red[0, 0], new((byte)color[0], (byte)color[1], (byte)color[2]), 3);
    }

    // Invisible, translucent and opaque patches of different colors.
    private static Raster CreateMark(int width, int height) => Raster.Paint(width, height, (x, y) => new Color(
        (byte)(230 - (3 * x)), (byte)(20 + (y / 3 % 2 * 200)), 30, (byte)(255 - (((x / 4) + (y / 5)) % 4 * 85))));
}
