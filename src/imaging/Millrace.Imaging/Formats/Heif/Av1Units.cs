namespace Millrace.Imaging.Formats.Heif;

/// <summary>Reads the framing of the units in AV1 data (AV1 specification, section 5.3).</summary>
public static class Av1Units
{
    private const int TileGroup = 4;
    private const int Frame = 6;

    // This is enough for the header of a frame. The size is written in two groups of 7 bits.
    private const int KeptBytes = 256;

    /// <summary>Returns the data up to the first bytes of its tiles, or all of the data if that is short.</summary>
    public static ReadOnlySpan<byte> CutAfterHeaders(ReadOnlySpan<byte> data)
    {
        for (var rest = data; ReadHeader(rest) is var (type, sizeAt, bodyAt, size) && size <= rest.Length - bodyAt;)
        {
            if (type is TileGroup or Frame && size > KeptBytes)
            {
                var before = data[..(data.Length - rest.Length + sizeAt)];
                return (byte[])[.. before, 0x80 | (KeptBytes & 0x7F), KeptBytes >> 7, .. rest.Slice(bodyAt, KeptBytes)];
            }
            rest = rest[(bodyAt + (int)size)..];
        }
        return data;
    }

    // Returns null at the end of the data, and for a unit that does not state its size.
    private static (int Type, int SizeAt, int BodyAt, long Size)? ReadHeader(ReadOnlySpan<byte> unit)
    {
        if (unit.IsEmpty || (unit[0] & 2) == 0) return null;
        var sizeAt = (unit[0] & 4) == 0 ? 1 : 2;
        var bits = new BitReader(unit);
        bits.Skip(8 * sizeAt);
        var size = ReadSize(ref bits);
        return (unit[0] >> 3, sizeAt, bits.Position / 8, size);
    }

    internal static long ReadSize(ref BitReader bits)
    {
        var (size, more) = (0L, true);
        for (var shift = 0; more && shift < 56; shift += 7)
        {
            more = bits.ReadFlag();
            size |= bits.ReadBits(7) << shift;
        }
        return size;
    }
}
