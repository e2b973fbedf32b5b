namespace Millrace.Imaging.Formats.Heif;

/// <summary>The color settings in the sequence header of AV1 data (AV1 specification, section 5.5).</summary>
/// <param name="Matrix">The matrix, which precedes the full-range flag, or null if the header has none.</param>
/// <param name="RangeAt">The position of the full-range flag in the data, in bits.</param>
internal readonly record struct Av1SequenceHeader(bool IsGray, int? Matrix, bool IsFullRange, int RangeAt)
{
    private const int SequenceHeader = 1;
    private const int UnitsMax = 4;
    private const int SearchBytes = 4096;

    /// <summary>Returns null if the data does not start with a header, or if it stores RGB without a matrix.</summary>
    public static Av1SequenceHeader? Read(ReadOnlySpan<byte> data)
    {
        data = data[..Math.Min(data.Length, SearchBytes)];
        var bits = new BitReader(data);
        for (var unit = 0; unit < UnitsMax; unit++)
        {
            var flags = bits.ReadBits(8);
            if ((flags & 4) != 0) bits.Skip(8);
            var size = (flags & 2) != 0 ? (int)Math.Min(Av1Units.ReadSize(ref bits), SearchBytes) : SearchBytes;
            if (flags >> 3 == SequenceHeader)
                return ReadBody(ref bits) is { } read && read.RangeAt / 8 < data.Length ? read : null;
            bits.Skip(8 * size);
        }

        return null;
    }

    public bool Agrees(CodePoints color) => IsFullRange == color.IsFullRange && !NeedsMatrix(color);

    /// <summary>Overwrites the range and the matrix in the data that the header was read from.</summary>
    public void Write(Span<byte> data, CodePoints color)
    {
        var value = (color.Matrix << 1) | (color.IsFullRange ? 1 : 0);
        WriteBits(data, value, count: NeedsMatrix(color) ? 9 : 1, last: RangeAt);
    }

    /// <summary>Overwrites the primaries and the transfer curve, if the header has them.</summary>
    public void Write(Span<byte> data, byte primaries, byte transfer)
    {
        if (Matrix is not null) WriteBits(data, (primaries << 8) | transfer, count: 16, last: RangeAt - 9);
    }

    private static void WriteBits(Span<byte> data, int value, int count, int last)
    {
        for (var bit = 0; bit < count; bit++)
        {
            var (at, shift) = ((last - bit) / 8, 7 - ((last - bit) % 8));
            data[at] = (byte)((data[at] & ~(1 << shift)) | (((value >> bit) & 1) << shift));
        }
    }

    // The identity matrix (0) would change the layout of the header, and 2 means unspecified.
    private bool NeedsMatrix(CodePoints color) =>
        Matrix is not null && Matrix != color.Matrix && color.Matrix is not (0 or 2);

    private static Av1SequenceHeader? ReadBody(ref BitReader bits)
    {
        var profile = bits.ReadBits(3);
        bits.Skip(1);
        var isReduced = bits.ReadFlag();
        if (isReduced) bits.Skip(5);
        else SkipOperatingPoints(ref bits);
        // The maximum width and height follow their lengths.
        bits.Skip((int)(bits.ReadBits(4) + bits.ReadBits(4) + 2));
        if (!isReduced && bits.ReadFlag()) bits.Skip(7);
        bits.Skip(3);
        if (!isReduced) SkipInterFrameTools(ref bits);
        bits.Skip(3);
        if (bits.ReadFlag() && profile == 2) bits.Skip(1);
        return ReadColor(ref bits, isGray: profile != 1 && bits.ReadFlag());
    }

    private static Av1SequenceHeader? ReadColor(ref BitReader bits, bool isGray)
    {
        int? matrix = bits.ReadFlag() ? (byte)bits.ReadBits(24) : null;
        var rangeAt = bits.Position;
        return matrix == 0 && !isGray ? null : new(isGray, matrix, bits.ReadFlag(), rangeAt);
    }

    private static void SkipOperatingPoints(ref BitReader bits)
    {
        var delayBits = bits.ReadFlag() ? ReadTiming(ref bits) : 0;
        var hasDisplayDelay = bits.ReadFlag();
        for (var left = bits.ReadBits(5); left >= 0; left--)
        {
            bits.Skip(12);
            if (bits.ReadBits(5) > 7) bits.Skip(1);
            if (delayBits > 0 && bits.ReadFlag()) bits.Skip((2 * delayBits) + 1);
            if (hasDisplayDelay && bits.ReadFlag()) bits.Skip(4);
        }
    }

    // Returns the length of a buffer delay, or 0 without a decoder model.
    private static int ReadTiming(ref BitReader bits)
    {
        bits.Skip(64);
        if (bits.ReadFlag()) bits.ReadExpGolomb();
        if (!bits.ReadFlag()) return 0;
        var delayBits = (int)bits.ReadBits(5) + 1;
        bits.Skip(42);
        return delayBits;
    }

    private static void SkipInterFrameTools(ref BitReader bits)
    {
        bits.Skip(4);
        var hasOrderHint = bits.ReadFlag();
        if (hasOrderHint) bits.Skip(2);
        // Each of the two screen content settings is either chosen per frame or followed by its value.
        var mayHaveScreenContent = bits.ReadFlag() || bits.ReadFlag();
        if (mayHaveScreenContent && !bits.ReadFlag()) bits.Skip(1);
        if (hasOrderHint) bits.Skip(3);
    }
}
