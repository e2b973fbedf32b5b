namespace Millrace.Imaging.Formats.Tiff;

/// <summary>A directory entry of a TIFF with integer values. Like libtiff, it accepts all sizes.</summary>
/// <param name="Start">The file offset of the first value.</param>
/// <param name="Size">The number of bytes per value.</param>
internal readonly record struct TiffEntry(long Start, long Count, int Size)
{
    /// <summary>The length of an entry in a classic TIFF.</summary>
    public const int Bytes = 12;

    private const ushort Rational = 5;

    // The size of each integer type, or 0 for the other types.
    private static ReadOnlySpan<byte> Sizes => [0, 1, 0, 2, 4, 0, 1, 0, 2, 4, 0, 0, 0, 0, 0, 0, 8, 8];

    /// <summary>Returns the first entry with a tag, or null if there is none or it has no integers.</summary>
    public static TiffEntry? Find(ByteReader reader, long directory, ushort tag) =>
        TiffDirectory.FindEntry(reader, directory, tag) is { } entry ? At(reader, entry) : null;

    /// <summary>Returns the entry at an offset, or null if it has no integers.</summary>
    public static TiffEntry? At(ByteReader reader, long entry)
    {
        reader.TryUInt16(entry + 2, out var type);
        return Locate(reader, entry, type < Sizes.Length ? Sizes[type] : 0);
    }

    /// <summary>Returns the value of a tag that is a fraction, or NaN if there is none.</summary>
    public static double ReadFraction(ByteReader reader, long directory, ushort tag)
    {
        if (TiffDirectory.FindEntry(reader, directory, tag) is not { } entry) return double.NaN;
        reader.TryUInt16(entry + 2, out var type);
        if (type != Rational || Locate(reader, entry, size: 8) is not { } value) return double.NaN;
        return (double)ReadNumber(reader, value.Start, 4) / ReadNumber(reader, value.Start + 4, 4);
    }

    /// <summary>Returns an unsigned number of at most 32 bits, or 0 if it is truncated.</summary>
    public static long ReadNumber(ByteReader reader, long at, int size) => size switch
    {
        1 when reader.TryByte(at, out var value) => value,
        2 when reader.TryUInt16(at, out var value) => value,
        4 when reader.TryUInt32(at, out var value) => value,
        8 when reader.TryUInt64(at, out var value) => (long)Math.Min(value, uint.MaxValue),
        _ => 0,
    };

    /// <summary>Overwrites a field with an unsigned number.</summary>
    public static void WriteNumber(Span<byte> field, long value, bool isLittleEndian)
    {
        for (var i = 0; i < field.Length; i++) field[isLittleEndian ? i : ^(i + 1)] = (byte)(value >> (8 * i));
    }

    /// <summary>Returns a value as an unsigned number of at most 32 bits.</summary>
    public long Read(ByteReader reader, int index = 0) => ReadNumber(reader, Start + ((long)index * Size), Size);

    private static TiffEntry? Locate(ByteReader reader, long entry, int size)
    {
        var fieldBytes = TiffDirectory.GetFieldBytes(reader);
        var count = TiffDirectory.ReadField(reader, entry + 4);
        var (field, length) = (entry + 4 + fieldBytes, count * size);
        // Values that fit are stored in the entry itself.
        var start = length <= fieldBytes ? field : TiffDirectory.ReadField(reader, field);
        return length > 0 && start + length <= reader.Length ? new(start, count, size) : null;
    }
}
