namespace Millrace.Imaging.Formats.Jpeg;

/// <summary>
/// Reads a JPEG from marker to marker, skipping stray bytes as libjpeg does. Segments are skipped by their length, so
/// an Exif thumbnail is never mistaken for the image. Data after the EOI marker is ignored.
/// </summary>
internal static class JpegHeader
{
    internal const byte StartOfScan = 0xDA;
    internal const byte EndOfImage = 0xD9;
    private const byte ExtendedFrame = 0xC1;
    private const byte ProgressiveFrame = 0xC2;
    private const byte LosslessFrame = 0xC3;
    private const int BitsPerChannel = 8;
    private const int ExtendedPrecisionBits = 12;

    /// <summary>Reads up to the frame header, then counts the scans up to <see cref="ImageHeader.ScansCap"/>.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var position = 2;
        while (NextMarker(bytes, ref position) is { } marker)
        {
            if (marker is StartOfScan or EndOfImage)
                return ProbeError.Damaged("The JPEG file has no frame header before its first scan.");
            if (IsFrameHeader(marker)) return ReadFrameHeader(reader, marker, position);
            if (!IsStandaloneMarker(marker)) position = SkipSegment(reader, position);
        }
        return ProbeError.Truncated(ImageFormat.Jpeg);
    }

    /// <summary>Returns whether the sample precision is 12 bits.</summary>
    public static bool Is12Bit(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var position = 2;
        while (NextMarker(bytes, ref position) is { } marker and not (StartOfScan or EndOfImage))
        {
            if (IsFrameHeader(marker))
                return reader.TryByte(position + 2, out var bits) && bits == ExtendedPrecisionBits;
            if (!IsStandaloneMarker(marker)) position = SkipSegment(reader, position);
        }
        return false;
    }

    private static Result<ImageHeader, ProbeError> ReadFrameHeader(ByteReader reader, byte marker, int position)
    {
        if (!IsDecodable(marker)) return ProbeError.Unsupported("Hierarchical or arithmetic-coded lossless JPEG");
        if (!reader.TryUInt16(position + 3, out var height) || !reader.TryUInt16(position + 5, out var width))
            return ProbeError.Truncated(ImageFormat.Jpeg);
        if (reader.TryByte(position + 2, out var bits) && !IsSupportedPrecision(bits, marker))
            return ProbeError.UnsupportedVariant($"JPEG with {bits} bits per channel", "save the image as 8-bit");
        var scans = CountScans(reader, SkipSegment(reader, position));
        if (scans == 0) return ProbeError.Damaged("The JPEG file ends before its first scan.");
        var outcome = ImageHeader.Create(
            ImageFormat.Jpeg, width, height, 1, marker is ProgressiveFrame or 0xCA, scans);
        return marker == LosslessFrame && outcome.Value is { } header
            ? header with { Lossless = true }
            : outcome;
    }

    private static bool IsSupportedPrecision(byte bits, byte marker) =>
        bits == BitsPerChannel || (bits == ExtendedPrecisionBits && marker is ExtendedFrame or ProgressiveFrame);

    private static int CountScans(ByteReader reader, int position)
    {
        var scans = 0;
        var bytes = reader.From(0);
        while (scans < ImageHeader.ScansCap && NextMarker(bytes, ref position) is { } marker and not EndOfImage)
        {
            if (marker == StartOfScan) scans++;
            if (!IsStandaloneMarker(marker)) position = SkipSegment(reader, position);
        }
        return scans;
    }

    /// <summary>
    /// Advances past the next marker and returns its code. Skips stuffed zeros (FF 00) and fill bytes (FF FF).
    /// </summary>
    internal static byte? NextMarker(ReadOnlySpan<byte> bytes, ref int position)
    {
        while (position < bytes.Length)
        {
            var found = bytes[position..].IndexOf((byte)0xFF);
            if (found < 0) return null;
            position += found + 1;
            while (position < bytes.Length && bytes[position] == 0xFF) position++;
            if (position >= bytes.Length) return null;
            var marker = bytes[position++];
            if (marker != 0) return marker;
        }
        return null;
    }

    /// <summary>
    /// Returns the position after a segment, or the end of the data if the segment is truncated. The segment length
    /// includes the length field.
    /// </summary>
    internal static int SkipSegment(ByteReader reader, int position) => reader.TryUInt16(position, out var length)
        ? Math.Min(position + Math.Max((int)length, 2), reader.Length)
        : reader.Length;

    /// <summary>Returns whether a marker stands alone, without a segment: RSTn, SOI or TEM.</summary>
    internal static bool IsStandaloneMarker(byte marker) => marker is (>= 0xD0 and <= 0xD8) or 0x01;

    internal static bool IsFrameHeader(byte marker) => marker is >= 0xC0 and <= 0xCF and not (0xC4 or 0xC8 or 0xCC);

    /// <summary>
    /// Returns whether the frame type is supported: baseline, extended sequential, progressive or lossless with Huffman
    /// coding, or extended sequential or progressive with arithmetic coding.
    /// </summary>
    private static bool IsDecodable(byte marker) => marker is (>= 0xC0 and <= 0xC3) or 0xC9 or 0xCA;
}
