using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>Tests color spaces other than sRGB, other bit depths and other channel layouts.</summary>
public sealed class ColorTests(Kernels kernels)
{
    // Flat blocks that span the color cube and survive JPEG compression well.
    private static readonly Raster Blocks = Raster.Paint(
        64, 64, (x, y) => new((byte)(x / 16 * 70), (byte)(y / 16 * 70), (byte)((x + y) / 32 * 70)));

    public static MatrixTheoryData<string, string> Profiled() => new(
        ["rgb-jpeg", "rgb-png", "deep-png", "deep-alpha-png", "cmyk-jpeg", "cmyk-tiff", "gray-png"],
        ["", "width=32", "crop=64,64&width=32", "width=32&rotate=90&flip=vertical"]);

    [Theory]
    [MemberData(nameof(Profiled))]
    public async Task Srgb_MatchesImageMagick(string kind, string transform)
    {
        var source = Encoded(kind);
        using var expected = new MagickImage(source)
        {
            RenderingIntent = RenderingIntent.Relative,
            BlackPointCompensation = true,
        };
        Assert.True(expected.TransformColorSpace(ColorProfiles.SRGB), "The source image has no color profile.");
        if (transform.Contains("32", StringComparison.Ordinal)) expected.Resize(32, 32);
        if (transform.Contains("rotate", StringComparison.Ordinal))
        {
            expected.Rotate(90);
            expected.Flip();
        }

        var result = await kernels.ConvertAsync(source, transform + "&format=png");

        using var decoded = new MagickImage(result.Bytes);
        Assert.Null(decoded.GetColorProfile());
        Assert.Equal(8u, decoded.DetermineBitDepth());
        var error = Raster.From(result.Bytes).Error(Raster.From(expected));
        Assert.True(error < 4, $"Error {error}");
    }

    [Theory]
    [InlineData("")]
    [InlineData("width=32")]
    [InlineData("crop=64,64&width=32")]
    public async Task Keep_PreservesPixelValuesAndProfile(string transform)
    {
        foreach (var kind in new[] { "rgb-jpeg", "rgb-png", "deep-png", "deep-alpha-png" })
        {
            var source = Encoded(kind);
            using var numbers = new MagickImage(source);
            numbers.RemoveProfile("icc");
            if (transform.Length > 0) numbers.Resize(32, 32);

            var result = await kernels.ConvertAsync(source, transform + "&color=keep&format=png");

            using var decoded = new MagickImage(result.Bytes);
            Assert.Equal(ColorProfiles.AdobeRGB1998.ToByteArray(), decoded.GetColorProfile()?.ToByteArray());
            decoded.RemoveProfile("icc");
            var error = Raster.From(decoded).Error(Raster.From(numbers));
            Assert.True(error < 4, $"{kind}: error {error}");
        }
    }

    public static MatrixTheoryData<string, string> SourcesAndOptions() => new(
        ["rgb-jpeg", "deep-png", "deep-alpha-png", "cmyk-jpeg", "gray-png"],
        ["padding=8&background=ff8000&format=jpeg", "padding=8&background=ff8000&format=png",
            "grayscale=true&format=png", "grayscale=true&format=jpeg", "blur=1&format=webp&lossless=true",
            "pixelate=64&format=png",
            "format=tiff", "format=avif", "format=gif", "format=jpeg", "format=heic", "format=jxl"]);

    [Theory]
    [MemberData(nameof(SourcesAndOptions))]
    [Trait("Suite", "engines")]
    public async Task Keep_WithOtherOptions_ProducesImageThatMatchesProfile(string kind, string transform)
    {
        var result = await kernels.ConvertAsync(Encoded(kind), "color=keep&" + transform);

        using var decoded = new MagickImage(result.Bytes);
        if (decoded.GetColorProfile() is { } profile)
        {
            Assert.Equal(decoded.ChannelCount < 3 ? "GRAY" : "RGB ", Space(profile));
            decoded.TransformColorSpace(ColorProfiles.SRGB);
        }
        var found = Raster.From(decoded);
        if (transform.Contains("ff8000", StringComparison.Ordinal)) ColorAssert.Near(new(255, 128, 0), found[2, 2], 12);
        Assert.InRange(found.Mean(), 40, 200);
    }

    [Fact]
    public async Task CmykWithoutProfile_IsConverted()
    {
        using var image = new MagickImage(new MagickColor(255, 0, 0), 32, 32);
        image.ColorSpace = ColorSpace.CMYK;
        var source = image.ToByteArray(MagickFormat.Jpeg);

        foreach (var transform in new[] { "", "width=16", "crop=16,16", "color=keep" })
        {
            var found = await kernels.RasterAsync(source, transform + "&format=png");
            ColorAssert.Near(ColorAssert.Red, found[8, 8], 48);
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("width=32")]
    [InlineData("crop=64,64")]
    public async Task SixteenBitImages_MatchEightBitResult(string transform)
    {
        var shallow = await kernels.RasterAsync(PngFile.With(Blocks), transform + "&format=png");

        var deep = await kernels.RasterAsync(PngFile.Rgb16(Blocks), transform + "&format=png");
        var clear = await kernels.RasterAsync(PngFile.Rgba16(Blocks), transform + "&format=png");

        Assert.True(deep.Error(shallow) < 1, $"16-bit error: {deep.Error(shallow)}");
        Assert.True(clear.Error(shallow) < 1, $"16-bit error with alpha: {clear.Error(shallow)}");
    }

    [Fact]
    public async Task InvalidProfile_SucceedsOrReportsDamage()
    {
        var garbage = PngFile.Rgb16(Blocks, new byte[200]);

        var outcome = await kernels.TryAsync(garbage, "width=32&format=png");

        outcome.Image?.Dispose();
        Assert.True(outcome.Failure is null or ConversionFailure.Damaged, outcome.Reason);
    }

    private static byte[] Encoded(string kind)
    {
        var adobe = ColorProfiles.AdobeRGB1998.ToByteArray();
        return kind switch
        {
            "rgb-jpeg" => Tagged(MagickFormat.Jpeg, ColorProfiles.AdobeRGB1998),
            "rgb-png" => Tagged(MagickFormat.Png24, ColorProfiles.AdobeRGB1998),
            "deep-png" => PngFile.Rgb16(Blocks, adobe),
            "deep-alpha-png" => PngFile.Rgba16(Blocks, adobe),
            "gray-png" => PngFile.Gray(Blocks, TestIccProfiles.LinearGray()),
            "cmyk-tiff" => EncodeAsCmyk(MagickFormat.Tiff),
            _ => EncodeAsCmyk(MagickFormat.Jpeg),
        };
    }

    private static byte[] Tagged(MagickFormat format, ColorProfile profile)
    {
        using var image = Blocks.ToMagick();
        image.HasAlpha = false;
        image.SetProfile(profile);
        image.Quality = 98;
        return image.ToByteArray(format);
    }

    private static byte[] EncodeAsCmyk(MagickFormat format)
    {
        using var image = Blocks.ToMagick();
        image.HasAlpha = false;
        image.SetProfile(ColorProfiles.SRGB);
        image.TransformColorSpace(ColorProfiles.SRGB, ColorProfiles.USWebCoatedSWOP);
        image.Quality = 98;
        return image.ToByteArray(format);
    }

    private static string Space(IColorProfile profile) =>
        System.Text.Encoding.ASCII.GetString(profile.ToByteArray()!, 16, 4);
}
