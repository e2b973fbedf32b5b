using CsCheck;
using ImageMagick;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Planes;

/// <summary>Tests that decoding a JPEG at full size matches an independent decoder.</summary>
public sealed class JpegResizerTests
{
    // Allows for different rounding in the two inverse DCTs, accumulated over three color components.
    private const int ErrorMax = 4;

    [Fact]
    public void ToPixels_WithAnySizeQualityAndRestarts_MatchesReferenceDecoder() =>
        Gen.Select(Gen.Int[1, 70], Gen.Int[1, 70], Gen.Int[1, 100], Gen.Int[0, 5], Gen.Bool).Sample(
            (width, height, quality, restart, isGray) =>
                AssertSame(Encode(width, height, quality, restart, isGray), mustDecode: true),
            iter: 400);

    [Fact]
    public void ToPixels_WithCorruptedData_MatchesReferenceDecoderOrReturnsNull()
    {
        var random = new Random(20_261_221);
        var source = Encode(60, 44, 70, restart: 0, isGray: false);
        var scan = source.AsSpan().IndexOf<byte>([0xFF, 0xDA]);
        var decoded = 0;
        for (var i = 0; i < 3000; i++)
        {
            var damaged = source.ToArray();
            damaged[random.Next(scan, source.Length)] ^= (byte)(1 << random.Next(8));

            if (AssertSame(damaged, mustDecode: false)) decoded++;
        }

        // Some bit flips only change a coefficient, and those files must still be decoded.
        Assert.InRange(decoded, 30, 2900);
    }

    private static bool AssertSame(byte[] source, bool mustDecode)
    {
        var picture = JpegResizer.Open(source);
        Assert.True(picture is not null || !mustDecode, "The fast path did not accept the file.");
        if (picture is null) return false;
        var (width, height) = (picture.Width, picture.Height);
        using var planes = picture.Resize(new(new(width, height, width, height, width, height), (0, 0), 1));
        using var buffer = planes?.ToPixels();
        var pixels = buffer?.Span.ToArray();
        Assert.True(pixels is not null || !mustDecode, "The fast path could not decode the file.");
        if (pixels is null) return false;

        // Any file that the fast path decodes must also decode in ImageMagick without warnings.
        using var image = new MagickImage();
        image.Warning += (_, warning) => Assert.Fail(warning.Message);
        image.Read(source);
        var expected = Raster.From(image);
        Assert.Equal((expected.Width, expected.Height), (width, height));
        for (var i = 0; i < width * height * 3; i++)
        {
            var found = picture.IsGray ? pixels[i / 3] : pixels[i];
            Assert.InRange(found - expected.Rgba[(i / 3 * 4) + (i % 3)], -ErrorMax, ErrorMax);
        }
        return true;
    }

    private static byte[] Encode(int width, int height, int quality, int restart, bool isGray)
    {
        using var image = Raster.Noise(width, height, (width * 100) + height).ToMagick();
        if (isGray) image.ColorSpace = ColorSpace.Gray;
        image.Quality = (uint)quality;
        image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", "4:4:4");
        if (restart > 0) image.Settings.SetDefine(MagickFormat.Jpeg, "restart-interval", $"{restart}");
        return image.ToByteArray(MagickFormat.Jpeg);
    }
}
