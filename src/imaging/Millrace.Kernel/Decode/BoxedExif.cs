using System.Buffers.Binary;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Reads Exif data from the container box of an image whose decoder has already applied the orientation.
/// </summary>
internal static class BoxedExif
{
    private const int Offset = 4;

    /// <summary>
    /// Returns the Exif data starting at its TIFF header, with the orientation reset to 1, or null if there is none.
    /// </summary>
    /// <param name="box">The box content, which starts with the offset of the TIFF header.</param>
    public static byte[]? Read(byte[]? box)
    {
        if (box is not { Length: > Offset }) return null;
        var from = (long)BinaryPrimitives.ReadUInt32BigEndian(box) + Offset;
        if (from >= box.Length) return null;
        var exif = box[(int)from..];
        ExifOrientation.Reset(exif);
        return exif;
    }
}
