namespace Millrace.Imaging.Formats.Jxl;

/// <summary>
/// Reads the field types of a JPEG XL codestream after its signature. Returns zeros after the end of the data.
/// </summary>
internal ref struct JxlBitReader(ReadOnlySpan<byte> codestream)
{
    private const int SignatureBits = 16;
    private const int HalfBits = 16;

    private readonly ByteReader _bytes = new(codestream);
    private long _position = SignatureBits;

    public readonly bool IsPastEnd => _position > _bytes.Length * 8L;

    /// <summary>Reads up to 32 bits, the least significant first.</summary>
    public long ReadBits(int count)
    {
        var (start, shift) = (_position / 8, (int)(_position % 8));
        var window = _bytes.Slice(start, (shift + count + 7) / 8);
        long value = 0;
        for (var i = 0; i < window.Length; i++) value |= (long)window[i] << (8 * i);
        _position += count;
        return (value >> shift) & ((1L << count) - 1);
    }

    public bool ReadFlag() => ReadBits(1) == 1;

    /// <summary>Reads a U32, in which two bits select one of four ranges.</summary>
    public long ReadNumber(params ReadOnlySpan<(int Offset, int Bits)> ranges)
    {
        var (offset, bits) = ranges[(int)ReadBits(2)];
        return offset + ReadBits(bits);
    }

    public long ReadEnum() => ReadNumber((0, 0), (1, 0), (2, 4), (18, 6));

    /// <summary>Reads a U64, whose last range continues in groups of 8 bits.</summary>
    public ulong ReadLongNumber()
    {
        var selector = ReadBits(2);
        if (selector < 3) return (ulong)(selector switch { 0 => 0, 1 => 1 + ReadBits(4), _ => 17 + ReadBits(8) });
        var value = (ulong)ReadBits(12);
        for (var shift = 12; shift < 64 && ReadFlag(); shift += 8)
            value |= (ulong)ReadBits(Math.Min(8, 64 - shift)) << shift;
        return value;
    }

    public void Skip(long bits) => _position += bits;

    /// <summary>Skips floating-point numbers of 16 bits.</summary>
    public void SkipHalves(int count) => Skip(count * HalfBits);

    public void SkipName() => Skip(8 * ReadNumber((0, 0), (0, 4), (16, 5), (48, 10)));

    /// <summary>Skips a set of flags, the length of each flagged extension, and their contents.</summary>
    public void SkipExtensions()
    {
        long length = 0;
        for (var count = ulong.PopCount(ReadLongNumber()); count > 0; count--)
            length += (long)Math.Min(ReadLongNumber(), 8UL * int.MaxValue);
        Skip(length);
    }

    public void SkipToByte() => Skip(-_position & 7);
}
