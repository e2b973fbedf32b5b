using System.Buffers.Binary;
using ImageMagick;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Tests.Samples;

namespace Millrace.Kernel.Tests.Conformance;

/// <summary>
/// Compares the JPEG fast path with the libvips pipeline. The blocks at the right and bottom edges are padded with
/// black or with noise, as some cameras do.
/// </summary>
[Trait("Length", "long")]
public sealed class FastPathConformanceTests(Kernels kernels)
{
    private const int BlockSide = 8;

    // libvips scales an image whose thumbnail is requested. With a crop, it decodes at full size.
    private const string GeneralPath = "&thumbnail=true&color=keep&crop=9999,9999";

    private static readonly Tolerance Limit = new(1.5, 4, 4);

    [Fact]
    public Task FastPath_MatchesGeneralPath() => ConformanceTable.RunAsync(
        "jpeg-fast-path",
        [
            .. from format in (MagickFormat[])[MagickFormat.Jpeg, MagickFormat.Pjpeg]
               from sampling in (string[])["1x1", "2x1", "1x2", "2x2", "gray"]
               from ratio in (double[])[1.3, 2.5, 4, 7, 14]
               select (format, sampling, ratio),
        ],
        each => $"{each}",
        (each, seed) => FindMismatchAsync(each.format, each.sampling, each.ratio, new Random(seed + (int)each.ratio)));

    private async Task<string?> FindMismatchAsync(MagickFormat format, string sampling, double ratio, Random random)
    {
        var (width, height) = (random.Next(200, 300), random.Next(200, 300));
        var orientation = random.Next(1, 9);
        var source = Oriented.SetOrientation(Encode(format, sampling, width, height, random), orientation);
        var transform = $"width={(int)(width / ratio)}&format=png";

        var general = await kernels.ConvertAsync(source, transform + GeneralPath);
        Assert.False(general.Route.ScalesPlanes);
        var mismatch = ImageComparison.FindMismatch(
            Raster.From(general.Bytes), await kernels.RasterAsync(source, transform), Limit);
        return mismatch is null ? null : $"{width} × {height}, orientation {orientation}: {mismatch}";
    }

    // Encodes whole blocks, and then declares smaller dimensions, which turns the rest into padding.
    private static byte[] Encode(MagickFormat format, string sampling, int width, int height, Random random)
    {
        var (paddedWidth, paddedHeight) = (RoundUp(width), RoundUp(height));
        var paddingMax = random.Next(2) * 256;
        using var image = Raster.Paint(paddedWidth, paddedHeight, (x, y) => x < width && y < height
            ? new Color((byte)(170 + (60 * x / width)), (byte)(170 + (60 * y / height)), 215)
            : Gray((byte)random.Next(paddingMax))).ToMagick();
        if (sampling == "gray") image.Grayscale();
        else image.Settings.SetDefine(MagickFormat.Jpeg, "sampling-factor", sampling + ",1x1,1x1");
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Orientation, (ushort)1);
        image.SetProfile(exif);
        image.Quality = 95;
        var jpeg = image.ToByteArray(format);
        var frame = jpeg.AsSpan().IndexOf<byte>([0xFF, (byte)(format == MagickFormat.Pjpeg ? 0xC2 : 0xC0)]);
        BinaryPrimitives.WriteUInt16BigEndian(jpeg.AsSpan(frame + 5), (ushort)height);
        BinaryPrimitives.WriteUInt16BigEndian(jpeg.AsSpan(frame + 7), (ushort)width);
        return jpeg;
    }

    private static int RoundUp(int length) => (length + BlockSide - 1) & -BlockSide;

    private static Color Gray(byte value) => new(value, value, value);
}
