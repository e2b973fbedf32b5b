using Sdcb.SimdCodecs.Bmp;
using Sdcb.SimdCodecs.Ico;

namespace Millrace.Kernel.Decode;

/// <summary>Decodes BMP files and the largest image of an icon or cursor.</summary>
internal static class IconDecoder
{
    private const int Rgba = 4;

    /// <summary>Decodes a BMP to an uncompressed PNG.</summary>
    public static byte[] DecodeBmp(byte[] bytes)
    {
        try
        {
            var image = BmpDecoder.Decode(bytes);
            return Write(image.Width, image.Height, image.Channels, image.Pixels, image.IccProfile);
        }
        catch (InvalidDataException)
        {
            throw ImageDecodeException.Damaged("BMP");
        }
    }

    /// <summary>Decodes an icon to an uncompressed PNG.</summary>
    public static byte[] DecodeIco(byte[] bytes)
    {
        try
        {
            var image = IcoDecoder.Decode(bytes);
            return Write(image.Width, image.Height, Rgba, image.Rgba, null);
        }
        catch (InvalidDataException)
        {
            throw ImageDecodeException.Damaged("ICO");
        }
    }

    private static byte[] Write(int width, int height, int channels, byte[] pixels, byte[]? profile)
    {
        using var png = new UncompressedPngWriter(
            width, height, channels, 8, new EmbeddedMetadata { Profile = profile });
        for (var y = 0; y < height; y++) png.Add(pixels.AsSpan(y * png.RowBytes, png.RowBytes));
        return png.Finish();
    }
}
