namespace Millrace.Imaging.Formats.Heif;

/// <summary>Reads the image size from an HEVC sequence parameter set (ITU-T H.265, 7.3.2.2).</summary>
internal static class HevcParameterSet
{
    private const int ArraysAt = 22;
    private const int SequenceParameters = 33;
    private const int UnitHeader = 2;
    private const int UnitBytesMax = 256;
    private const int ProfileBits = 88;
    private const int LevelBits = 8;
    private const int LayersMax = 8;

    /// <summary>Returns the pixel count declared by the first sequence parameter set, or 0 if there is none.</summary>
    /// <param name="configuration">The data starting at the body of an hvcC box (ISO/IEC 14496-15, 8.3.3.1).</param>
    public static long ReadPixelCount(ReadOnlySpan<byte> configuration)
    {
        var reader = new ByteReader(configuration);
        reader.TryByte(ArraysAt, out var arrays);
        long position = ArraysAt + 1;
        for (var array = 0; array < arrays; array++)
        {
            if (!reader.TryByte(position, out var kind) || !reader.TryUInt16(position + 1, out var units)) return 0;
            position += 3;
            for (var unit = 0; unit < units; unit++)
            {
                if (!reader.TryUInt16(position, out var length)) return 0;
                if ((kind & 0x3F) == SequenceParameters)
                {
                    return ParseSequenceParameters(
                        reader.Slice(position + 2 + UnitHeader, Math.Min((int)length, UnitBytesMax)));
                }
                position += 2 + length;
            }
        }
        return 0;
    }

    private static long ParseSequenceParameters(ReadOnlySpan<byte> unit)
    {
        Span<byte> plain = stackalloc byte[UnitBytesMax];
        var bits = new BitReader(plain[..Unescape(unit, plain)]);
        bits.ReadBits(4);
        var layers = bits.ReadBits(3);
        bits.ReadBits(1);
        SkipLayers(ref bits, layers);
        bits.ReadExpGolomb();
        if (bits.ReadExpGolomb() == 3) bits.ReadBits(1);
        return Math.Min(bits.ReadExpGolomb(), int.MaxValue) * Math.Min(bits.ReadExpGolomb(), int.MaxValue);
    }

    private static void SkipLayers(ref BitReader bits, long layers)
    {
        bits.Skip(ProfileBits + LevelBits);
        Span<long> present = stackalloc long[LayersMax];
        for (var i = 0; i < layers; i++) present[i] = bits.ReadBits(2);
        if (layers > 0) bits.Skip((int)(LayersMax - layers) * 2);
        for (var i = 0; i < layers; i++)
        {
            bits.Skip(((present[i] & 2) != 0 ? ProfileBits : 0) + ((present[i] & 1) != 0 ? LevelBits : 0));
        }
    }

    // Removes emulation prevention bytes (0x03 after two zero bytes).
    private static int Unescape(ReadOnlySpan<byte> unit, Span<byte> plain)
    {
        var (length, zeros) = (0, 0);
        foreach (var value in unit)
        {
            if (zeros >= 2 && value == 3)
            {
                zeros = 0;
                continue;
            }
            zeros = value == 0 ? zeros + 1 : 0;
            plain[length++] = value;
        }
        return length;
    }
}
