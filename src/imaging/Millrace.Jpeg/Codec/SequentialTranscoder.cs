namespace Millrace.Jpeg.Codec;

/// <summary>
/// Losslessly transcodes a progressive JPEG to a sequential one. For a progressive file, libjpeg buffers all
/// coefficients and makes one pass over them per scan, whereas it streams a sequential file. Also converts 12-bit JPEGs
/// to 8 bits, the only precision that libvips accepts.
/// </summary>
public static class SequentialTranscoder
{
    /// <summary>
    /// The maximum ratio of output size to input size. Typical files have a ratio of 0.9 to 1.4; images with large
    /// areas of solid color have a higher ratio.
    /// </summary>
    private const int GrowthMax = 4;

    private const int Overhead = 64 * 1024;
    private const byte SequentialFrame = 0xC0;
    private const byte QuantizationTables = 0xDB;
    private const byte BitsPerChannel = 8;

    /// <summary>Transcodes a JPEG file.</summary>
    /// <returns>
    /// Null if the file is unsupported, corrupt or truncated. The caller then passes the original to libjpeg.
    /// </returns>
    public static byte[]? Rewrite(byte[] source)
    {
        if (ProgressiveFrame.Parse(source) is not { } frame) return null;
        var bytesMax = (int)Math.Min(((long)source.Length * GrowthMax) + Overhead, Array.MaxLength);
        var expected = (int)Math.Min((source.Length * 3L / 2) + Overhead, bytesMax);
        var writer = new SequentialWriter(expected, bytesMax);
        var isWhole = WriteHeaders(frame, source, writer) && AppendRows(frame, writer)
            && frame.Scans.All(scan => scan.IsComplete()) && writer.EndScan() && writer.Append([0xFF, 0xD9]);
        return isWhole ? writer.ToArray() : null;
    }

    private static bool AppendRows(ProgressiveFrame frame, SequentialWriter writer)
    {
        var rows = new McuRowWriter(frame, writer);
        DepthReduction[] reductions = frame.Is12Bit
            ? [.. frame.Components.Select(one => new DepthReduction(one, frame.GetQuantizationTable(one)!))]
            : [];
        for (var row = 0; row < frame.McusDown; row++)
        {
            foreach (var scan in frame.Scans)
            {
                if (!scan.Decode(row)) return false;
            }
            foreach (var reduction in reductions) reduction.Apply();
            if (!rows.Append(row)) return false;
        }
        return true;
    }

    private static bool WriteHeaders(ProgressiveFrame frame, byte[] source, SequentialWriter writer)
    {
        ReadOnlySpan<byte> bytes = source;
        var isRoomy = writer.Append([0xFF, 0xD8]);
        foreach (var segment in frame.HeaderSegments)
        {
            var kept = bytes[segment];
            if (frame.Is12Bit && kept[1] == QuantizationTables) continue;
            if (frame.FrameMarkerOffset - segment.Start.Value == 1)
            {
                isRoomy = isRoomy && writer.Append([kept[0], SequentialFrame, kept[2], kept[3], BitsPerChannel]);
                kept = kept[5..];
            }
            isRoomy = isRoomy && writer.Append(kept);
        }
        byte[] steps = frame.Is12Bit ? BuildQuantizationSegments(frame) : [];
        return isRoomy && writer.Append([.. steps, .. BuildHuffmanSegment(), .. BuildScanHeader(frame)]);
    }

    private static byte[] BuildQuantizationSegments(ProgressiveFrame frame) =>
    [
        .. frame.Components.DistinctBy(one => one.QuantizationSelector).SelectMany(one => new byte[]
        {
            0xFF, QuantizationTables, 0, 3 + Component.BlockSize, (byte)one.QuantizationSelector,
        }.Concat(DepthReduction.ReduceTable(frame.GetQuantizationTable(one)!))),
    ];

    private static byte[] BuildHuffmanSegment()
    {
        byte[] body = [.. StandardHuffmanCodes.Luminance.Tables, .. StandardHuffmanCodes.Chrominance.Tables];
        var length = body.Length + 2;
        return [0xFF, 0xC4, (byte)(length >> 8), (byte)length, .. body];
    }

    private static byte[] BuildScanHeader(ProgressiveFrame frame)
    {
        var each = frame.Components.SelectMany(
            (one, i) => new[] { one.Id, McuRowWriter.GetCodes(i).TableSelector });
        var length = 6 + (2 * frame.Components.Length);
        return [0xFF, 0xDA, 0, (byte)length, (byte)frame.Components.Length, .. each, 0, 63, 0];
    }
}
