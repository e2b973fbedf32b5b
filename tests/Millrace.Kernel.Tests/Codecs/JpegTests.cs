using ImageMagick;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Codecs;

/// <summary>
/// Tests irregular JPEG files from cameras and old software. Irregularities that viewers ignore are tolerated, but
/// missing pixel data counts as damage.
/// </summary>
public sealed class JpegTests(Kernels kernels)
{
    private static readonly Raster Slope = Raster.Paint(64, 48, (x, y) => new((byte)(x * 3), (byte)(y * 4), 90));
    private static readonly byte[] Plain = Slope.Encode(MagickFormat.Jpeg);
    private static readonly byte[] Progressive = Encoded(Interlace.Jpeg);

    [Theory]
    [InlineData("no-end")]
    [InlineData("no-end-progressive")]
    [InlineData("samsung")]
    [InlineData("stray")]
    [InlineData("stray-progressive")]
    [InlineData("stray-pixels-progressive")]
    [InlineData("version")]
    [InlineData("transform")]
    [InlineData("trailer")]
    public async Task HarmlessIrregularity_IsTolerated(string kind)
    {
        var source = CreateIrregular(kind);
        foreach (var transform in new[] { "format=png", "width=16&format=png", "crop=64,48&format=png" })
        {
            var expected = await kernels.RasterAsync(kind.EndsWith("progressive", StringComparison.Ordinal)
                ? Progressive
                : Plain, transform);

            var found = await kernels.RasterAsync(source, transform);

            // The regular file can take the fast path, whose rounding differs by less than half a level on average.
            Assert.InRange(found.Error(expected), 0, 0.5);
        }
    }

    [Fact]
    public async Task MissingPixels_AreReportedAsDamage()
    {
        var pixels = Plain.AsSpan().IndexOf<byte>([0xFF, 0xDA]) + 14;
        var half = Plain[..((pixels + Plain.Length) / 2)];
        foreach (var source in new[] { half, [.. half, 0xFF, 0xD9], [.. half, .. new byte[200]] })
        {
            var outcome = await kernels.TryAsync(source, "width=60");

            outcome.Image?.Dispose();
            Assert.Equal(ConversionFailure.Damaged, outcome.Failure);
        }
    }

    [Fact]
    public async Task MissingPixels_WithOnDamageKeep_FlagResultAsDamaged()
    {
        var pixels = Plain.AsSpan().IndexOf<byte>([0xFF, 0xDA]) + 14;
        var half = Plain[..((pixels + Plain.Length) / 2)];

        var kept = await kernels.TryAsync(half, "on-damage=keep&format=png");
        var whole = await kernels.TryAsync(Plain, "on-damage=keep&format=png");

        using var image = kept.Image;
        using var other = whole.Image;
        Assert.Equal((true, false), (image?.IsDamaged, other?.IsDamaged));
        var found = Raster.From(image!.Bytes.ToArray());
        Assert.Equal(0, found.Crop(0, 0, 64, 8).Error(Raster.From(other!.Bytes.ToArray()).Crop(0, 0, 64, 8)));
    }

    [Fact]
    public async Task LosslessJpeg_IsDecodedAndScaled()
    {
        var source = LosslessJpeg.Create(Slope);

        Assert.Equal(0, (await kernels.RasterAsync(source, "format=png")).Error(Slope));
        var small = await kernels.RasterAsync(source, "width=8&format=png");

        // The expected color is the center of the bottom-right cell of an 8 × 6 grid.
        ColorAssert.Near(new(179, 175, 90), small[7, 5], 8);
    }

    [Theory]
    [InlineData(1, false, 0)]
    [InlineData(3, false, 0)]
    [InlineData(3, false, 7)]
    [InlineData(1, true, 0)]
    [InlineData(3, true, 0)]
    public async Task TwelveBitJpeg_MatchesEightBitValues(int planes, bool isProgressive, int restart)
    {
        // The pattern has sharp edges. The values are multiples of 16, so reducing them to 8 bits is exact.
        Func<int, int, double>[] all = [
            (x, y) => ((x / 5 % 2 * 120) + (y * 2) + 20) * 16, (x, _) => (60 + (x * 2)) * 16, (_, y) => (200 - y) * 16];

        var source = TwelveBitJpeg.Create(52, 43, all[..planes], isProgressive, restart);

        var found = await kernels.RasterAsync(source, "format=png");
        Assert.Equal((52, 43), (found.Width, found.Height));
        for (var i = 0; i < 52 * 43; i++)
        {
            var (x, y) = (i % 52, i / 52);
            var values = all.Select(value => value(x, y) / 16).ToArray();
            var gray = (byte)Math.Clamp(values[0], 0, 255);
            ColorAssert.Near(planes == 1 ? new(gray, gray, gray) : Rgb(values), found[x, y], 3);
        }
        Assert.Equal(ConversionFailure.Damaged, (await kernels.TryAsync(source[..^100], "width=20")).Failure);
    }

    [Fact]
    public async Task TwelveBitJpeg_WithRareVariant_IsUnsupported()
    {
        var deep = Plain.ToArray();
        deep[deep.AsSpan().IndexOf<byte>([0xFF, 0xC0]) + 4] = 12;

        var outcome = await kernels.TryAsync(deep, "width=20");

        Assert.Equal(ConversionFailure.UnsupportedFormat, outcome.Failure);
        Assert.Contains("12 bits", outcome.Reason, StringComparison.Ordinal);
    }

    private static Color Rgb(double[] ycc)
    {
        var (y, cb, cr) = (ycc[0], ycc[1] - 128, ycc[2] - 128);
        return new(Byte(y + (1.402 * cr)), Byte(y - (0.344136 * cb) - (0.714136 * cr)), Byte(y + (1.772 * cb)));

        static byte Byte(double value) => (byte)Math.Clamp(Math.Round(value), 0, 255);
    }

    private static byte[] CreateIrregular(string kind)
    {
        var source = Plain.ToArray();
        var scan = source.AsSpan().IndexOf<byte>([0xFF, 0xDA]);
        switch (kind)
        {
            case "no-end": return source[..^2];
            case "no-end-progressive": return Progressive[..^2];
            case "stray": return InsertStrayBytes(source, scan);
            // The stray bytes go between the tables and the header of the last scan, or after the data of the previous
            // scan.
            case "stray-progressive":
                return InsertStrayBytes(
                Progressive, Progressive.AsSpan().LastIndexOf<byte>([0xFF, 0xDA]));
            case "stray-pixels-progressive":
                return InsertStrayBytes(Progressive, Progressive.AsSpan().LastIndexOf<byte>([0xFF, 0xC4]));
            case "trailer": return [.. source, .. "SEFT"u8];
            case "samsung":
                source[scan + 12] = 0;
                return source;
            case "version":
                source[source.AsSpan().IndexOf("JFIF\0"u8) + 5] = 9;
                return source;
            default:
                byte[] adobe = [0xFF, 0xEE, 0, 14, .. "Adobe"u8, 0, 100, 0, 0, 0, 0, 9];
                var jfif = 4 + ((source[4] << 8) | source[5]);
                return [.. source[..2], .. adobe, .. source[jfif..]];
        }
    }

    private static byte[] InsertStrayBytes(byte[] source, int at) => [.. source[..at], 0, 7, 0, .. source[at..]];

    private static byte[] Encoded(Interlace interlace)
    {
        using var image = Slope.ToMagick();
        image.Quality = 95;
        image.Settings.Interlace = interlace;
        return image.ToByteArray(MagickFormat.Jpeg);
    }
}
