namespace Millrace.Imaging.Formats.Jxl;

/// <summary>
/// Reads the dimensions of a JPEG XL image from the start of its codestream (ISO/IEC 18181-1), with or without a
/// container. The frame count is always 1 because only the first frame of an animation is decoded.
/// </summary>
internal static class JxlHeader
{
    private const int BoxesCap = 1024;

    // The bit width of a dimension, indexed by the preceding two-bit selector.
    private static ReadOnlySpan<byte> SideBits => [9, 13, 18, 30];

    // The aspect ratios, indexed by a three-bit field. Index 0 means that the width is stored explicitly.
    private static readonly (uint Width, uint Height)[] Ratios =
        [(0, 1), (1, 1), (12, 10), (4, 3), (3, 2), (16, 9), (5, 4), (2, 1)];

    /// <summary>Returns whether the data starts with the codestream signature or the container signature.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes is [0xFF, 0x0A, ..] || bytes.StartsWith((ReadOnlySpan<byte>)[0, 0, 0, 12, .. "JXL "u8]);

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var codestream = FindCodestream(bytes);
        if (codestream.Length < 2) return ProbeError.Truncated(ImageFormat.Jxl);
        var bits = new LowBitReader(codestream[2..]);
        var isSmall = bits.ReadBits(1) == 1;
        var height = ReadDimension(ref bits, isSmall);
        var (across, down) = Ratios[bits.ReadBits(3)];
        var width = across == 0 ? ReadDimension(ref bits, isSmall) : height * across / down;
        return bits.IsPastEnd
            ? ProbeError.Truncated(ImageFormat.Jxl)
            : ImageHeader.Create(ImageFormat.Jxl, width, height);
    }

    /// <summary>
    /// Returns whether the image may have extra channels, such as alpha. Also returns true if the channel count follows
    /// fields that this parser does not read.
    /// </summary>
    public static bool MayHaveExtraChannels(ReadOnlySpan<byte> bytes)
    {
        var codestream = FindCodestream(bytes);
        if (codestream.Length < 2) return true;
        var bits = new LowBitReader(codestream[2..]);
        var isSmall = bits.ReadBits(1) == 1;
        ReadDimension(ref bits, isSmall);
        if (bits.ReadBits(3) == 0) ReadDimension(ref bits, isSmall);
        var isUsual = bits.ReadBits(1) == 1;
        if (isUsual) return false;
        if (bits.ReadBits(1) == 1)
        {
            // Skip the orientation, then read the flags for intrinsic size, preview and animation.
            bits.ReadBits(3);
            if (bits.ReadBits(3) != 0) return true;
        }
        SkipDepth(ref bits);
        return bits.ReadBits(2) != 0;
    }

    /// <summary>Returns the orientation from 1 to 8, which the decoder applies.</summary>
    public static int ReadOrientation(ReadOnlySpan<byte> bytes) => ReadExtraFields(bytes).Orientation;

    /// <summary>Also returns true if the animation flag follows fields that this parser does not read.</summary>
    public static bool MayBeAnimated(ReadOnlySpan<byte> bytes) => ReadExtraFields(bytes).Flags != 0;

    // The flags are for the intrinsic size, the preview and the animation.
    private static (int Orientation, long Flags) ReadExtraFields(ReadOnlySpan<byte> bytes)
    {
        var bits = new LowBitReader(new ByteReader(FindCodestream(bytes)).From(2));
        var isSmall = bits.ReadBits(1) == 1;
        ReadDimension(ref bits, isSmall);
        if (bits.ReadBits(3) == 0) ReadDimension(ref bits, isSmall);
        var hasExtraFields = bits.ReadBits(1) == 0 && bits.ReadBits(1) == 1;
        return hasExtraFields ? ((int)bits.ReadBits(3) + 1, bits.ReadBits(3)) : (ImageShape.Upright, 0);
    }

    private static void SkipDepth(ref LowBitReader bits)
    {
        var hasPoint = bits.ReadBits(1) == 1;
        if (bits.ReadBits(2) == 3) bits.ReadBits(6);
        if (hasPoint) bits.ReadBits(4);
        bits.ReadBits(1);
    }

    private static long ReadDimension(ref LowBitReader bits, bool isSmall) =>
        isSmall ? (bits.ReadBits(5) + 1) * 8 : bits.ReadBits(SideBits[(int)bits.ReadBits(2)]) + 1;

    /// <summary>
    /// Finds the start of the codestream. A split codestream starts in the first jxlp box, after a four-byte index.
    /// </summary>
    private static ReadOnlySpan<byte> FindCodestream(ReadOnlySpan<byte> bytes)
    {
        if (bytes is [0xFF, ..]) return bytes;
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is("jxlc"u8)) return box.Body;
            if (box.Is("jxlp"u8)) return new ByteReader(box.Body).From(4);
        }
        return [];
    }

    /// <summary>Reads bits, least significant first. Returns zeros after the end of the data.</summary>
    private ref struct LowBitReader(ReadOnlySpan<byte> bytes)
    {
        private readonly ReadOnlySpan<byte> _bytes = bytes;
        private int _position;

        public readonly bool IsPastEnd => _position > _bytes.Length * 8;

        public long ReadBits(int count)
        {
            long value = 0;
            for (var i = 0; i < count; i++, _position++)
            {
                var at = _position / 8;
                if (at < _bytes.Length) value |= (long)((_bytes[at] >> (_position % 8)) & 1) << i;
            }
            return value;
        }
    }
}
