namespace Millrace.Kernel.Tests.Samples;

/// <summary>Writes the BMP and ICO variants that ImageMagick does not write.</summary>
internal static class BitmapFiles
{
    /// <summary>Writes a BMP that contains a JPEG or PNG file in place of pixels.</summary>
    public static byte[] Embedding(byte[] file, int width, int height) =>
        Bmp([width, height, 1, file[0] == byte.MaxValue ? 4 : 5, file.Length, 0, 0, 0, 0], file);

    /// <summary>Writes a top-down 32-bit BMP that declares an alpha channel but leaves it zero.</summary>
    public static byte[] WithZeroAlpha(Raster picture) => Bmp(
        [picture.Width, -picture.Height, (32 << 16) | 1, 3, 0, 0, 0, 0, 0, 0xFF, 0xFF00, 0xFF0000, 0xFF << 24],
        [.. picture.Rgba.Select((value, i) => i % 4 == 3 ? (byte)0 : value)]);

    /// <summary>Writes an icon of PNG files, with the depth that the directory declares for each.</summary>
    public static byte[] Icon(params (byte[] Png, byte Depth)[] images)
    {
        List<byte> file = [0, 0, 1, 0, (byte)images.Length, 0];
        var at = file.Count + (16 * images.Length);
        foreach (var (png, depth) in images)
        {
            file.AddRange([0, 0, 0, 0, 1, 0, depth, 0, .. Words(png.Length, at)]);
            at += png.Length;
        }
        return [.. file, .. images.SelectMany(image => image.Png)];
    }

    // The fields are the 32-bit words of the bitmap header that follow its size.
    private static byte[] Bmp(int[] fields, byte[] pixels)
    {
        var header = 4 * (fields.Length + 1);
        return [.. "BM"u8, .. Words([14 + header + pixels.Length, 0, 14 + header, header, .. fields]), .. pixels];
    }

    private static byte[] Words(params int[] values) => [.. values.SelectMany(BitConverter.GetBytes)];
}
