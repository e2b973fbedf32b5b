namespace Millrace.Imaging.Formats;

/// <summary>Reads the sides of a BMP, with the headers of OS/2 and all of Windows'.</summary>
internal static class BmpHeader
{
    private const int FileHeader = 14;
    private const uint OldHeader = 12;
    private const uint LongestHeader = 124;

    /// <summary>Two letters are few: the length of the second header must be one that exists.</summary>
    public static bool Recognises(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("BM"u8) && new ByteReader(bytes, littleEndian: true).TryUInt32(FileHeader, out var size)
        && size is OldHeader or (>= 16 and <= LongestHeader);

    /// <summary>Reads the sides.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes) =>
        TrySides(new ByteReader(bytes, littleEndian: true), FileHeader, out var width, out var height)
            ? ProbeOutcome.Of(ImageFormat.Bmp, width, height)
            : ProbeOutcome.CutShort(ImageFormat.Bmp);

    /// <summary>Reads the sides of a bitmap whose own header stands at that offset; false where it is cut.</summary>
    /// <param name="reader">Little-endian.</param>
    /// <param name="at">Where the header begins, with its length.</param>
    /// <param name="width">Pixels.</param>
    /// <param name="height">Pixels; stored below zero where the first row is the upper one.</param>
    public static bool TrySides(ByteReader reader, long at, out long width, out long height)
    {
        (width, height) = (0, 0);
        if (!reader.TryUInt32(at, out var size)) return false;
        if (size == OldHeader)
        {
            if (!reader.TryUInt16(at + 4, out var shortWidth) || !reader.TryUInt16(at + 6, out var shortHeight))
                return false;
            (width, height) = (shortWidth, shortHeight);
            return true;
        }
        if (!reader.TryUInt32(at + 4, out var wide) || !reader.TryUInt32(at + 8, out var high)) return false;
        (width, height) = ((int)wide, Math.Abs((long)(int)high));
        return true;
    }
}
