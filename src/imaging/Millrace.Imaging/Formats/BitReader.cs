namespace Millrace.Imaging.Formats;

/// <summary>Reads bits, most significant first. Returns zeros after the end of the data.</summary>
internal ref struct BitReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private int _position;

    public readonly int Position => _position;

    public void Skip(int count) => _position += count;

    public long ReadBits(int count)
    {
        long value = 0;
        for (var i = 0; i < count; i++, _position++)
        {
            var at = _position / 8;
            value = (value << 1) | (uint)(at < _bytes.Length ? (_bytes[at] >> (7 - (_position % 8))) & 1 : 0);
        }
        return value;
    }

    public bool ReadFlag() => ReadBits(1) == 1;

    /// <summary>Reads an unsigned Exp-Golomb code. Returns 0 if the code is too long.</summary>
    public long ReadExpGolomb()
    {
        var zeros = 0;
        while (zeros < 32 && ReadBits(1) == 0) zeros++;
        return zeros < 32 ? (1L << zeros) - 1 + ReadBits(zeros) : 0;
    }
}
