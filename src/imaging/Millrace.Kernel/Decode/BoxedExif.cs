using System.Buffers.Binary;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Reads Exif data from the container box of an image whose decoder has already applied the orientation.
/// </summary>
internal static class BoxedExif
{
    private const int Offset = 4;
    private const ushort Orientation = 0x0112;
    private const int EntryBytes = 12;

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
        ResetOrientation(exif);
        return exif;
    }

    /// <summary>Sets the orientation tag to 1 in place.</summary>
    /// <param name="exif">The Exif data starting at its TIFF header.</param>
    public static void ResetOrientation(Span<byte> exif)
    {
        if (exif.Length < 8) return;
        var isLittle = exif[0] == (byte)'I';
        long at = isLittle
            ? BinaryPrimitives.ReadUInt32LittleEndian(exif[4..])
            : BinaryPrimitives.ReadUInt32BigEndian(exif[4..]);
        if (at + 2 > exif.Length) return;
        var entries = ReadUInt16(exif[(int)at..], isLittle);
        for (at += 2; entries > 0 && at + EntryBytes <= exif.Length; entries--, at += EntryBytes)
        {
            var entry = exif.Slice((int)at, EntryBytes);
            if (ReadUInt16(entry, isLittle) != Orientation) continue;
            (entry[8], entry[9]) = isLittle ? ((byte)1, (byte)0) : ((byte)0, (byte)1);
            return;
        }
    }

    private static ushort ReadUInt16(ReadOnlySpan<byte> bytes, bool isLittle) => isLittle
        ? BinaryPrimitives.ReadUInt16LittleEndian(bytes)
        : BinaryPrimitives.ReadUInt16BigEndian(bytes);
}
