namespace Millrace.Imaging.Formats.Jpeg;

/// <summary>
/// Repairs harmless JPEG defects that viewers ignore but libjpeg warns about, so that any remaining warning indicates
/// missing or corrupt pixels. The entropy-coded data is not modified.
/// </summary>
public static class JpegRepair
{
    private const int MarkerBytes = 2;
    private const int ApplicationBody = MarkerBytes + 2;
    private const int ScanLengthMin = 8;
    private const int FrameComponents = ApplicationBody + 5;
    private const int MinTrailingZeros = 16;
    private const byte Jfif = 0xE0;
    private const byte Adobe = 0xEE;
    private const int JfifVersion = ApplicationBody + 5;
    private const int AdobeTransform = ApplicationBody + 11;

    /// <summary>
    /// Removes stray bytes between segments, corrects the spectral selection of sequential scans, replaces invalid JFIF
    /// versions and Adobe color transforms, and appends a missing EOI marker. Also removes trailing zeros left by an
    /// interrupted download, which would decode as a gray area.
    /// </summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] jpeg)
    {
        List<Range> kept = [new(0, MarkerBytes)];
        var wrong = new List<(int At, byte Value)>();
        if (!ReadHeader(jpeg, kept, wrong)) return jpeg;
        var pixels = kept[^1].End.Value;
        var whole = jpeg.AsSpan(pixels);
        var body = whole.EndsWith(new byte[MinTrailingZeros]) ? whole.TrimEnd((byte)0) : whole;
        var hasEnd = body is [.., 0xFF, JpegHeader.EndOfImage];
        AddScanRanges(jpeg, pixels..(pixels + body.Length), kept);
        var isStraight = kept.Sum(range => range.End.Value - range.Start.Value) == pixels + body.Length;
        if (isStraight && wrong.Count == 0 && hasEnd) return jpeg;

        var repaired = wrong.Count == 0 ? jpeg : jpeg.ToArray();
        foreach (var (at, value) in wrong)
        {
            repaired[at] = value;
        }
        return Join(repaired, kept, hasEnd ? [] : [0xFF, JpegHeader.EndOfImage]);
    }

    /// <summary>
    /// Reads the segments before the first scan and records the ranges to keep and the bytes to correct.
    /// </summary>
    /// <returns>False if the header is incomplete, in which case libjpeg reports the error later.</returns>
    private static bool ReadHeader(byte[] jpeg, List<Range> kept, List<(int At, byte Value)> wrong)
    {
        var (position, frame, components, adobe) = (MarkerBytes, default(byte), default(byte), -1);
        while (JpegHeader.NextMarker(jpeg, ref position) is { } marker and not JpegHeader.EndOfImage)
        {
            var start = position - MarkerBytes;
            if (!TrySkipSegment(jpeg, marker, ref position)) return false;
            kept.Add(start..position);
            if (JpegHeader.IsFrameHeader(marker))
            {
                if (!HasValidFrameLength(jpeg, start, position)) return false;
                (frame, components) = (marker, jpeg[start + FrameComponents]);
            }
            if (marker == Jfif) CheckJfifVersion(jpeg, start, position, wrong);
            if (marker == Adobe) adobe = FindAdobeTransform(jpeg, start, position) ?? adobe;
            if (marker != JpegHeader.StartOfScan) continue;
            CheckAdobeTransform(jpeg, adobe, components, wrong);
            if (frame is 0xC0 or 0xC1 or 0xC9) CheckSpectralSelection(jpeg, start, wrong);
            return true;
        }
        return false;
    }

    private static bool TrySkipSegment(byte[] jpeg, byte marker, ref int position)
    {
        if (JpegHeader.IsStandaloneMarker(marker)) return true;
        if (!new ByteReader(jpeg).TryUInt16(position, out var length) || length < 2) return false;
        position += length;
        return position <= jpeg.Length;
    }

    // The length of a frame header must match its component count. Otherwise, the bytes after it may be part of the
    // header and must not be removed as stray bytes.
    private static bool HasValidFrameLength(byte[] jpeg, int start, int end) =>
        new ByteReader(jpeg).TryByte(start + FrameComponents, out var count) && end - start == FrameBytes(count);

    private static void CheckJfifVersion(byte[] jpeg, int start, int end, List<(int At, byte Value)> wrong)
    {
        var reader = new ByteReader(jpeg);
        var isJfif = start + JfifVersion < end && reader.MatchesAt(start + ApplicationBody, "JFIF\0"u8);
        if (isJfif && reader.TryByte(start + JfifVersion, out var version) && version is 0 or > 2)
            wrong.Add((start + JfifVersion, 1));
    }

    private static int? FindAdobeTransform(byte[] jpeg, int start, int end) =>
        new ByteReader(jpeg).MatchesAt(start + ApplicationBody, "Adobe"u8) && start + AdobeTransform < end
            ? start + AdobeTransform
            : null;

    private static int FrameBytes(int components) => FrameComponents + 1 + (3 * components);

    // Replaces a wrong color transform with the one libjpeg assumes: YCbCr for three components, YCCK for four.
    private static void CheckAdobeTransform(byte[] jpeg, int adobe, int components, List<(int At, byte Value)> wrong)
    {
        var assumed = components == 4 ? (byte)2 : (byte)1;
        if (new ByteReader(jpeg).TryByte(adobe, out var transform) && transform != 0 && transform != assumed)
            wrong.Add((adobe, assumed));
    }

    /// <summary>
    /// Corrects the spectral selection of sequential scans, which must be 0 to 63. Samsung phones declare only the
    /// first coefficient. If the first scan is correct, the others are assumed to be correct too.
    /// </summary>
    private static void CheckSpectralSelection(byte[] jpeg, int start, List<(int At, byte Value)> wrong)
    {
        var position = start;
        var reader = new ByteReader(jpeg);
        while (JpegHeader.NextMarker(jpeg, ref position) is { } marker and not JpegHeader.EndOfImage)
        {
            if (JpegHeader.IsStandaloneMarker(marker)) continue;
            if (!reader.TryUInt16(position, out var length)) return;
            var end = position + Math.Max((int)length, 2);
            if (marker == JpegHeader.StartOfScan && length >= ScanLengthMin && end <= jpeg.Length)
            {
                if (jpeg.AsSpan(end - 3, 3).SequenceEqual<byte>([0, 63, 0])) return;
                wrong.AddRange([(end - 3, 0), (end - 2, 63), (end - 1, 0)]);
            }
            position = Math.Min(end, jpeg.Length);
        }
    }

    // Any bytes after a scan header are entropy-coded data and are retained. Any other segment must be followed
    // directly by a marker, so bytes in between are removed.
    private static void AddScanRanges(byte[] jpeg, Range scans, List<Range> kept)
    {
        var hasFurther = HasMultipleScans(jpeg, kept);
        var (start, end, last) = (scans.Start.Value, scans.Start.Value, scans.End.Value);
        var (position, isInScan) = (start, true);
        while (hasFurther && JpegHeader.NextMarker(jpeg, ref position) is { } marker and not JpegHeader.EndOfImage)
        {
            if (JpegHeader.IsStandaloneMarker(marker)) continue;
            var at = position - MarkerBytes;
            if (!isInScan && at > end)
            {
                kept.Add(start..end);
                start = at;
            }
            if (!TrySkipSegment(jpeg, marker, ref position) || position > last) break;
            (end, isInScan) = (position, marker == JpegHeader.StartOfScan);
        }
        kept.Add(start..last);
    }

    // Returns whether the image is progressive or non-interleaved, and therefore has multiple scans. The last range in
    // the list must be the first scan header.
    private static bool HasMultipleScans(byte[] jpeg, List<Range> kept) =>
        kept.Exists(segment => jpeg[segment.Start.Value + 1] is 0xC2 or 0xCA)
        || new ByteReader(jpeg).MatchesAt(kept[^1].Start.Value + ApplicationBody, [1]);

    private static byte[] Join(byte[] jpeg, List<Range> kept, ReadOnlySpan<byte> end)
    {
        using var joined = new MemoryStream(jpeg.Length + end.Length);
        foreach (var range in kept)
        {
            joined.Write(jpeg.AsSpan(range));
        }
        joined.Write(end);
        return joined.ToArray();
    }
}
