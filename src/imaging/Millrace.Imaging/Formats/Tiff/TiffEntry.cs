namespace Millrace.Imaging.Formats.Tiff;

/// <summary>An entry of a TIFF directory. Its values can lie outside the data.</summary>
/// <param name="Position">The offset of the entry itself.</param>
/// <param name="Start">The offset of the first value.</param>
internal readonly record struct TiffEntry(long Position, ushort Tag, ushort Type, long Count, long Start)
{
    public const ushort Text = 2;
    public const ushort Short = 3;

    private const ushort Rational = 5;

    /// <summary>The number of bytes per value, or 0 if the type is invalid.</summary>
    public int Size => Type < Sizes.Length ? Sizes[Type] : 0;

    /// <summary>The number of bytes of all values.</summary>
    public long Length => Count * Size;

    private static ReadOnlySpan<byte> Sizes => [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4, 0, 0, 8, 8, 8];

    // Like libtiff, Millrace accepts an integer of any size and sign.
    private bool IsInteger => Type is 1 or 3 or 4 or 6 or 8 or 9 or 16 or 17;

    /// <summary>Returns the first entry with a tag, or null unless it exists and all its integers do.</summary>
    public static TiffEntry? Find(ByteReader reader, long directory, ushort tag, int entriesMax = int.MaxValue) =>
        TiffDirectory.FindEntry(reader, directory, tag, entriesMax) is { IsInteger: true } entry && entry.Fits(reader)
            ? entry
            : null;

    public static TiffEntry At(ByteReader reader, long position)
    {
        reader.TryUInt16(position, out var tag);
        reader.TryUInt16(position + 2, out var type);
        var fieldBytes = TiffDirectory.GetFieldBytes(reader);
        var field = position + 4 + fieldBytes;
        var entry = new TiffEntry(position, tag, type, ReadNumber(reader, position + 4, fieldBytes), field);
        // Values that fit are stored in the entry itself.
        return entry.Length <= fieldBytes ? entry : entry with { Start = ReadNumber(reader, field, fieldBytes) };
    }

    /// <summary>Returns the value of a tag that is an unsigned fraction, or NaN if there is none.</summary>
    public static double ReadFraction(ByteReader reader, long directory, ushort tag) =>
        TiffDirectory.FindEntry(reader, directory, tag) is { Type: Rational } entry && entry.Fits(reader)
            ? (double)ReadNumber(reader, entry.Start, 4) / ReadNumber(reader, entry.Start + 4, 4)
            : double.NaN;

    /// <summary>Returns an unsigned number of at most 32 bits, or 0 if it is truncated.</summary>
    public static long ReadNumber(ByteReader reader, long at, int size) => size switch
    {
        1 when reader.TryByte(at, out var value) => value,
        2 when reader.TryUInt16(at, out var value) => value,
        4 when reader.TryUInt32(at, out var value) => value,
        8 when reader.TryUInt64(at, out var value) => (long)Math.Min(value, uint.MaxValue),
        _ => 0,
    };

    /// <summary>Overwrites an unsigned number, unless it is truncated.</summary>
    /// <param name="tiff">The data from its TIFF header on.</param>
    public static void WriteNumber(Span<byte> tiff, long at, int size, long value)
    {
        if (at + size > tiff.Length) return;
        var field = tiff.Slice((int)at, size);
        var isLittleEndian = tiff.StartsWith("II"u8);
        for (var i = 0; i < size; i++) field[isLittleEndian ? i : ^(i + 1)] = (byte)(value >> (8 * i));
    }

    /// <summary>Returns a value as an unsigned number of at most 32 bits, or 0 if there is none.</summary>
    public long Read(ByteReader reader, int index = 0) =>
        index < Count ? ReadNumber(reader, Start + ((long)index * Size), Size) : 0;

    /// <summary>Overwrites the first value.</summary>
    public void Write(Span<byte> tiff, long value) => WriteNumber(tiff, Start, Size, value);

    private bool Fits(ByteReader reader) => Length > 0 && Start + Length <= reader.Length;
}
