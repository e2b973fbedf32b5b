namespace Millrace.Imaging.Formats.Tiff;

/// <summary>A directory entry of a classic TIFF with integer values. Like libtiff, it accepts all sizes.</summary>
/// <param name="Start">The file offset of the first value.</param>
/// <param name="Size">The number of bytes per value.</param>
internal readonly record struct TiffEntry(long Start, long Count, int Size)
{
    public const int Bytes = 12;

    // The size of each integer type, or 0 for the other types.
    private static ReadOnlySpan<byte> Sizes => [0, 1, 0, 2, 4, 0, 1, 0, 2, 4, 0, 0, 0, 0, 0, 0, 8, 8];

    /// <summary>Returns the first entry with a tag, or null if there is none or it has no integers.</summary>
    public static TiffEntry? Find(ByteReader reader, long directory, ushort tag)
    {
        if (TiffHeader.FindEntry(reader, directory, tag) is not { } entry) return null;
        reader.TryUInt16(entry + 2, out var type);
        reader.TryUInt32(entry + 4, out var count);
        reader.TryUInt32(entry + 8, out var elsewhere);
        var size = type < Sizes.Length ? Sizes[type] : 0;
        var length = (long)count * size;
        // Up to four bytes are stored in the entry itself.
        var start = length <= 4 ? entry + 8 : elsewhere;
        return length > 0 && start + length <= reader.Length ? new(start, count, size) : null;
    }

    /// <summary>Returns a value as an unsigned number of at most 32 bits.</summary>
    public long Read(ByteReader reader, int index = 0)
    {
        var at = Start + ((long)index * Size);
        return Size switch
        {
            1 when reader.TryByte(at, out var value) => value,
            2 when reader.TryUInt16(at, out var value) => value,
            4 when reader.TryUInt32(at, out var value) => value,
            8 when reader.TryUInt64(at, out var value) => (long)Math.Min(value, uint.MaxValue),
            _ => 0,
        };
    }
}
