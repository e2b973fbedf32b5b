using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>
/// Tests that colors are interpreted from the content of a profile, not its name, and from other color metadata if
/// there is no profile.
/// </summary>
public sealed class ProfileTests(Kernels kernels)
{
    private static readonly Color Leaf = new(60, 200, 80);
    private static readonly Color Brick = new(220, 70, 40);
    private static readonly string[] Transforms = ["", "width=20", "crop=40,40&width=10"];

    [Fact]
    public async Task Profile_NamedSrgbWithOtherPrimaries_IsConverted()
    {
        foreach (var color in new[] { Leaf, Brick })
        {
            var source = Tagged(color, TestIccProfiles.P3NamedSrgb());
            foreach (var path in Transforms)
                ColorAssert.Near(SrgbMath.FromDisplayP3(color), await GetCenterPixelAsync(source, path));
        }
    }

    [Fact]
    public async Task Profile_NamedSrgbWithOtherCurve_IsConverted()
    {
        var source = Tagged(new(128, 128, 128), TestIccProfiles.LinearSrgb());

        foreach (var path in Transforms) ColorAssert.Near(new(188, 188, 188), await GetCenterPixelAsync(source, path));
    }

    [Fact]
    public async Task Profile_EquivalentToSrgb_LeavesPixelsUnchanged()
    {
        var source = Tagged(Leaf, TestIccProfiles.SrgbUnnamed());

        foreach (var path in Transforms) ColorAssert.Near(Leaf, await GetCenterPixelAsync(source, path), 0);
    }

    [Fact]
    public async Task RgbProfile_OnGrayscaleImage_IsIgnored()
    {
        var grey = Plain(new(90, 90, 90));

        foreach (var path in Transforms)
        {
            var found = await GetCenterPixelAsync(PngFile.Gray(grey, TestIccProfiles.P3NamedSrgb()), path);
            ColorAssert.Near(new(90, 90, 90), found, 0);
        }
    }

    // ITU-T H.273 code points: primaries 12 are Display P3, primaries 9 are BT.2020, and transfer 13 is sRGB.
    [Theory]
    [InlineData("")]
    [InlineData("width=20")]
    [InlineData("crop=40,40&width=10")]
    public async Task CodePoints_InPng_AreApplied(string path)
    {
        var p3 = PngFile.With(Plain(Leaf), ("cICP", [12, 13, 0, 1]));
        var wide = PngFile.With(Plain(Brick), ("cICP", [9, 13, 0, 1]));
        var srgb = PngFile.With(Plain(Leaf), ("cICP", [1, 13, 0, 1]));

        ColorAssert.Near(SrgbMath.FromDisplayP3(Leaf), await GetCenterPixelAsync(p3, path));
        ColorAssert.Near(SrgbMath.FromWide(Brick), await GetCenterPixelAsync(wide, path));
        ColorAssert.Near(Leaf, await GetCenterPixelAsync(srgb, path), 0);
    }

    [Theory]
    [InlineData("avif")]
    [InlineData("heic", Traits = ["Suite", "engines"])]
    public async Task CodePoints_InAvifOrHeic_AreApplied(string format)
    {
        var p3 = await EncodeWithCodePointsAsync(Leaf, format, 12, 13);

        foreach (var path in Transforms)
            ColorAssert.Near(SrgbMath.FromDisplayP3(Leaf), await GetCenterPixelAsync(p3, path), 3);
        var bright = await GetCenterPixelAsync(
            await EncodeWithCodePointsAsync(new(148, 148, 148), format, 9, 16), "width=20");
        Assert.InRange(bright.Green, 215, 240);
    }

    // The PPM input has no color metadata, so cjxl uses the color space given on the command line.
    [Theory]
    [InlineData("0")]
    [InlineData("0.5")]
    [Trait("Suite", "engines")]
    public async Task HighDynamicRange_InJpegXl_IsToneMapped(string distance)
    {
        byte[] plain = [.. "P6\n40 40\n255\n"u8, .. Enumerable.Repeat((byte)148, 40 * 40 * 3)];
        var source = Encoders.Jxl(plain, "-d", distance, "-x", "color_space=RGB_D65_202_Rel_PeQ");

        var found = await GetCenterPixelAsync(source, "width=20");

        Assert.InRange(found.Green, 215, 240);
    }

    private async Task<byte[]> EncodeWithCodePointsAsync(Color color, string format, byte primaries, byte transfer)
    {
        var coded = (await kernels.ConvertAsync(Plain(color).Png(), $"format={format}&lossless=true")).Bytes;
        // In a HEIC file, this box holds an ICC profile, which is long enough to overwrite.
        var at = coded.AsSpan().IndexOf("colr"u8) + 4;
        Assert.True(at > 4, "The file has no colr box.");
        ((byte[])[.. "nclx"u8, 0, primaries, 0, transfer, 0, 0, 0x80]).CopyTo(coded, at);
        return coded;
    }

    // In BT.2100, reference white (203 cd/m²) is 58% on the PQ curve and 75% on the HLG curve.
    [Theory]
    [InlineData(16, 148, 215, 240)]
    [InlineData(16, 255, 254, 255)]
    [InlineData(16, 0, 0, 1)]
    [InlineData(18, 191, 215, 240)]
    [InlineData(18, 255, 254, 255)]
    public async Task HighDynamicRange_InPng_IsToneMapped(byte curve, byte number, int low, int high)
    {
        var source = PngFile.With(Plain(new(number, number, number)), ("cICP", [9, curve, 0, 1]));

        var found = await GetCenterPixelAsync(source, "width=20");

        Assert.InRange(found.Green, low, high);
        ColorAssert.Near(new(found.Green, found.Green, found.Green), found);
    }

    [Fact]
    public async Task Gamma_InPng_AppliesOnlyWithoutOtherColorMetadata()
    {
        byte[] linear = [0, 1, 0x86, 0xA0];
        var grey = Plain(new(128, 128, 128));

        ColorAssert.Near(
            new(188, 188, 188), await GetCenterPixelAsync(PngFile.With(grey, ("gAMA", linear)), "width=20"));
        var told = PngFile.With(grey, ("sRGB", [0]), ("gAMA", linear));
        ColorAssert.Near(new(128, 128, 128), await GetCenterPixelAsync(told, "width=20"), 0);
    }

    [Theory]
    [InlineData(MagickFormat.Jpeg)]
    [InlineData(MagickFormat.Tiff)]
    public async Task CmykBlack_ConvertsToBlack(MagickFormat format)
    {
        foreach (var (inks, brightest) in new[] { ("cmyk(0,0,0,255)", 24), ("cmyk(255,255,255,255)", 26) })
        {
            using var image = new MagickImage(new MagickColor(inks), 40, 40);
            image.ColorSpace = ColorSpace.CMYK;
            var source = image.ToByteArray(format);
            foreach (var path in Transforms)
            {
                var found = await GetCenterPixelAsync(source, path);
                Assert.True(Math.Max(found.Red, Math.Max(found.Green, found.Blue)) <= brightest, $"{inks}: {found}");
            }
        }
    }

    private async Task<Color> GetCenterPixelAsync(byte[] source, string path)
    {
        var found = await kernels.RasterAsync(source, path + "&format=png");
        return found[found.Width / 2, found.Height / 2];
    }

    private static byte[] Tagged(Color color, byte[] profile) => PngFile.Colored(Plain(color), profile);

    private static Raster Plain(Color color) => Raster.Paint(40, 40, (_, _) => color);
}
