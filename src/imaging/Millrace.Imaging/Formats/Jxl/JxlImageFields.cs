namespace Millrace.Imaging.Formats.Jxl;

/// <summary>The headers before the first frame of a JPEG XL codestream (ISO/IEC 18181-1, annex D).</summary>
/// <remarks>Most groups of fields start with a flag that selects their defaults.</remarks>
internal sealed record JxlImageFields(long Width, long Height)
{
    // The types of extra channels that have fields of their own.
    private const int Alpha = 0;
    private const int SpotColor = 2;
    private const int FilterArray = 5;

    private const int GraySpace = 1;
    private const int XybSpace = 2;
    private const int Custom = 2;

    // The aspect ratios, indexed by a three-bit field. Index 0 means that the width is stored explicitly.
    private static readonly (uint Width, uint Height)[] Ratios =
        [(0, 1), (1, 1), (12, 10), (4, 3), (3, 2), (16, 9), (5, 4), (2, 1)];

    /// <summary>The orientation from 1 to 8, which the decoder applies.</summary>
    public int Orientation { get; private set; } = ImageShape.Upright;

    public bool HasPreview { get; private set; }

    public bool IsAnimated { get; private set; }

    public bool HasTimecodes { get; private set; }

    /// <summary>The number of channels after the colors, such as alpha.</summary>
    public int ExtraChannels { get; private set; }

    public bool IsXyb { get; private set; } = true;

    /// <summary>Whether a compressed ICC profile follows these headers.</summary>
    public bool HasProfile { get; private set; }

    public static JxlImageFields Read(ref JxlBitReader bits)
    {
        var (width, height) = ReadSize(ref bits);
        var fields = new JxlImageFields(width, height);
        if (!bits.ReadFlag()) fields.ReadMetadata(ref bits);
        if (!bits.ReadFlag()) fields.SkipTransforms(ref bits);
        return fields;
    }

    public static (long Width, long Height) ReadSize(ref JxlBitReader bits)
    {
        var isSmall = bits.ReadFlag();
        var height = ReadSide(ref bits, isSmall);
        var (across, down) = Ratios[bits.ReadBits(3)];
        return (across == 0 ? ReadSide(ref bits, isSmall) : height * across / down, height);
    }

    private static long ReadSide(ref JxlBitReader bits, bool isSmall) =>
        isSmall ? (bits.ReadBits(5) + 1) * 8 : bits.ReadNumber((1, 9), (1, 13), (1, 18), (1, 30));

    private void ReadMetadata(ref JxlBitReader bits)
    {
        var hasExtraFields = bits.ReadFlag();
        if (hasExtraFields) ReadExtraFields(ref bits);
        SkipDepth(ref bits);
        // Whether 16-bit buffers suffice.
        bits.Skip(1);
        ExtraChannels = (int)bits.ReadNumber((0, 0), (1, 0), (2, 4), (1, 12));
        for (var i = 0; i < ExtraChannels && !bits.IsPastEnd; i++) SkipExtraChannel(ref bits);
        IsXyb = bits.ReadFlag();
        if (!bits.ReadFlag()) ReadColors(ref bits);
        // Tone mapping has three numbers and a flag.
        if (hasExtraFields && !bits.ReadFlag()) bits.Skip(49);
        bits.SkipExtensions();
    }

    private void ReadExtraFields(ref JxlBitReader bits)
    {
        Orientation = (int)bits.ReadBits(3) + 1;
        var hasIntrinsicSize = bits.ReadFlag();
        if (hasIntrinsicSize) ReadSize(ref bits);
        HasPreview = bits.ReadFlag();
        if (HasPreview) SkipPreviewSize(ref bits);
        IsAnimated = bits.ReadFlag();
        if (!IsAnimated) return;
        // The ticks per second as a fraction, and the number of plays.
        bits.ReadNumber((100, 0), (1000, 0), (1, 10), (1, 30));
        bits.ReadNumber((1, 0), (1001, 0), (1, 8), (1, 10));
        bits.ReadNumber((0, 0), (0, 3), (0, 16), (0, 32));
        HasTimecodes = bits.ReadFlag();
    }

    private static void SkipPreviewSize(ref JxlBitReader bits)
    {
        var isInBlocks = bits.ReadFlag();
        (int, int)[] side = isInBlocks ? [(16, 0), (32, 0), (1, 5), (33, 9)] : [(1, 6), (65, 8), (321, 10), (1345, 12)];
        bits.ReadNumber(side);
        if (bits.ReadBits(3) == 0) bits.ReadNumber(side);
    }

    private static void SkipDepth(ref JxlBitReader bits)
    {
        var isFloat = bits.ReadFlag();
        if (bits.ReadBits(2) == 3) bits.Skip(6);
        if (isFloat) bits.Skip(4);
    }

    private static void SkipExtraChannel(ref JxlBitReader bits)
    {
        if (bits.ReadFlag()) return;
        var type = bits.ReadEnum();
        SkipDepth(ref bits);
        // The subsampling.
        bits.ReadNumber((0, 0), (3, 0), (4, 0), (1, 3));
        bits.SkipName();
        if (type == Alpha) bits.Skip(1);
        if (type == SpotColor) bits.SkipHalves(4);
        if (type == FilterArray) bits.ReadNumber((1, 0), (0, 2), (3, 4), (19, 8));
    }

    private void ReadColors(ref JxlBitReader bits)
    {
        HasProfile = bits.ReadFlag();
        var space = bits.ReadEnum();
        if (HasProfile) return;
        if (space != XybSpace)
        {
            // The white point, the primaries, and a gamma or a named curve.
            if (bits.ReadEnum() == Custom) SkipCoordinates(ref bits, count: 2);
            if (space != GraySpace && bits.ReadEnum() == Custom) SkipCoordinates(ref bits, count: 6);
            if (bits.ReadFlag()) bits.Skip(24);
            else bits.ReadEnum();
        }
        // The rendering intent.
        bits.ReadEnum();
    }

    private static void SkipCoordinates(ref JxlBitReader bits, int count)
    {
        for (var i = 0; i < count; i++) bits.ReadNumber((0, 19), (1 << 19, 19), (1 << 20, 20), (1 << 21, 21));
    }

    // The matrix and the biases of XYB are followed by the weights for upsampling by 2, 4 and 8.
    private void SkipTransforms(ref JxlBitReader bits)
    {
        if (IsXyb && !bits.ReadFlag()) bits.SkipHalves(16);
        var weights = (bits.ReadFlag() ? 15 : 0) + (bits.ReadFlag() ? 55 : 0) + (bits.ReadFlag() ? 210 : 0);
        bits.SkipHalves(weights);
    }
}
