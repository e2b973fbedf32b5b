using System.Buffers.Binary;

namespace Millrace.Kernel.Decode;

/// <summary>EXIF as boxes have it, of pictures that a decoder has turned upright already.</summary>
internal static class BoxedExif
{
    private const int Offset = 4;
    private const ushort Orientation = 0x0112;
    private const int EntryBytes = 12;

    /// <summary>From its TIFF header on, and with the orientation upright; null when there is none.</summary>
    /// <param name="box">Begins with how many bytes stand in front of that header.</param>
    public static byte[]? Read(byte[]? box)
    {
        if (box is not { Length: > Offset }) return null;
        var from = (long)BinaryPrimitives.ReadUInt32BigEndian(box) + Offset;
        if (from >= box.Length) return null;
        var exif = box[(int)from..];
        Straighten(exif);
        return exif;
    }

    /// <summary>Has it say that the picture is upright.</summary>
    /// <param name="exif">From its TIFF header on; changed where it is.</param>
    public static void Straighten(Span<byte> exif)
    {
        if (exif.Length < 8) return;
        var isLittle = exif[0] == (byte)'I';
        long at = isLittle
            ? BinaryPrimitives.ReadUInt32LittleEndian(exif[4..])
            : BinaryPrimitives.ReadUInt32BigEndian(exif[4..]);
        if (at + 2 > exif.Length) return;
        var entries = UInt16(exif[(int)at..], isLittle);
        for (at += 2; entries > 0 && at + EntryBytes <= exif.Length; entries--, at += EntryBytes)
        {
            var entry = exif.Slice((int)at, EntryBytes);
            if (UInt16(entry, isLittle) != Orientation) continue;
            (entry[8], entry[9]) = isLittle ? ((byte)1, (byte)0) : ((byte)0, (byte)1);
            return;
        }
    }

    private static ushort UInt16(ReadOnlySpan<byte> bytes, bool isLittle) => isLittle
        ? BinaryPrimitives.ReadUInt16LittleEndian(bytes)
        : BinaryPrimitives.ReadUInt16BigEndian(bytes);
}
