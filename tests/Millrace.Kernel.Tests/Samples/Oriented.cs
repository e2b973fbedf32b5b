using System.Buffers.Binary;
using ImageMagick;

namespace Millrace.Kernel.Tests.Samples;

/// <summary>
/// Creates JPEG files with any EXIF orientation value, including invalid ones, by patching the bytes.
/// </summary>
internal static class Oriented
{
    private static readonly byte[] Entry = [0x12, 0x01, 3, 0, 1, 0, 0, 0];

    public static byte[] Jpeg(Raster raster, int orientation)
    {
        using var image = raster.ToMagick();
        var exif = new ExifProfile();
        exif.SetValue(ExifTag.Orientation, (ushort)1);
        image.SetProfile(exif);
        image.Quality = 98;
        return SetOrientation(image.ToByteArray(MagickFormat.Jpeg), orientation);
    }

    /// <summary>Overwrites the existing orientation tag.</summary>
    public static byte[] SetOrientation(byte[] jpeg, int orientation)
    {
        var turned = jpeg.ToArray();
        var at = turned.AsSpan().IndexOf(Entry);
        Assert.True(at >= 0, "The JPEG has no orientation tag.");
        BinaryPrimitives.WriteUInt16LittleEndian(turned.AsSpan(at + Entry.Length), (ushort)orientation);
        return turned;
    }
}
