namespace Millrace.Jpeg.Codec;

/// <summary>
/// Rewrites a progressive JPEG as a sequential one with the same coefficients, so with the same pixels. libjpeg goes
/// through all pixels of a progressive file once a scan, and holds all coefficients meanwhile; a sequential one it
/// decodes as it comes. docs/adr/2026-12-01-progressive-jpeg.md has the figures. One of 12 bits, sequential or not,
/// becomes one of 8, as that is all that libvips takes of a JPEG.
/// </summary>
public static class SequentialJpeg
{
    /// <summary>
    /// Times the source that a result may have: files met in practice come to 0.9 to 1.4, a flat picture to more.
    /// </summary>
    private const int GrowthMax = 4;

    private const int Overhead = 64 * 1024;
    private const byte SequentialFrame = 0xC0;
    private const byte QuantizationTables = 0xDB;
    private const byte BitsPerChannel = 8;

    /// <summary>Rewrites it.</summary>
    /// <param name="source">The whole file.</param>
    /// <returns>
    /// Null where anything is out of the ordinary, wrong or missing: then the file is for libjpeg to judge as it is.
    /// </returns>
    public static byte[]? Rewrite(byte[] source)
    {
        if (ProgressiveFrame.Parse(source) is not { } frame) return null;
        var bytesMax = (int)Math.Min(((long)source.Length * GrowthMax) + Overhead, Array.MaxLength);
        var expected = (int)Math.Min((source.Length * 3L / 2) + Overhead, bytesMax);
        var writer = new SequentialWriter(expected, bytesMax);
        var isWhole = Begin(frame, source, writer) && AppendRows(frame, writer)
            && frame.Scans.All(scan => scan.HasEndedWell()) && writer.EndScan() && writer.Append([0xFF, 0xD9]);
        return isWhole ? writer.ToArray() : null;
    }

    private static bool AppendRows(ProgressiveFrame frame, SequentialWriter writer)
    {
        var rows = new SequentialRows(frame, writer);
        DepthReduction[] reductions = frame.IsDeep
            ? [.. frame.Components.Select(one => new DepthReduction(one, frame.StepsOf(one)!))]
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

    private static bool Begin(ProgressiveFrame frame, byte[] source, SequentialWriter writer)
    {
        ReadOnlySpan<byte> bytes = source;
        var isRoomy = writer.Append([0xFF, 0xD8]);
        foreach (var segment in frame.Kept)
        {
            var kept = bytes[segment];
            if (frame.IsDeep && kept[1] == QuantizationTables) continue;
            if (frame.FrameCode - segment.Start.Value == 1)
            {
                isRoomy = isRoomy && writer.Append([kept[0], SequentialFrame, kept[2], kept[3], BitsPerChannel]);
                kept = kept[5..];
            }
            isRoomy = isRoomy && writer.Append(kept);
        }
        byte[] steps = frame.IsDeep ? Steps(frame) : [];
        return isRoomy && writer.Append([.. steps, .. Tables(), .. ScanHeader(frame)]);
    }

    private static byte[] Steps(ProgressiveFrame frame) =>
    [
        .. frame.Components.DistinctBy(one => one.StepsNumber).SelectMany(one => new byte[]
        {
            0xFF, QuantizationTables, 0, 3 + Component.BlockSize, (byte)one.StepsNumber,
        }.Concat(DepthReduction.StepsOf(frame.StepsOf(one)!))),
    ];

    private static byte[] Tables()
    {
        byte[] body = [.. BlockCodes.Luminance.Tables, .. BlockCodes.Chrominance.Tables];
        var length = body.Length + 2;
        return [0xFF, 0xC4, (byte)(length >> 8), (byte)length, .. body];
    }

    private static byte[] ScanHeader(ProgressiveFrame frame)
    {
        var each = frame.Components.SelectMany(
            (one, i) => new[] { one.Id, SequentialRows.CodesOf(i).Choice });
        var length = 6 + (2 * frame.Components.Length);
        return [0xFF, 0xDA, 0, (byte)length, (byte)frame.Components.Length, .. each, 0, 63, 0];
    }
}
