using System.Buffers;
using System.Buffers.Binary;

namespace Millrace.Webp;

/// <summary>
/// Encodes 4:2:0 planes as a lossy WebP file, which is one VP8 key frame (RFC 6386) in a RIFF container (RFC 9649).
/// </summary>
public static class WebpEncoder
{
    public const int SideMax = 16_383;

    private const int HeaderBytes = 30;
    private const int ChunkStart = 20;

    // The frame tag has 19 bits for the length of the first partition.
    private const int FirstPartitionBytesMax = (1 << 19) - 1;

    /// <summary>Encodes an image whose chroma planes have half the width and height.</summary>
    /// <param name="quality">The quality from 1 to 100. Equal values give files of about libwebp's size.</param>
    /// <param name="rent">Provides a temporary buffer with the given number of elements.</param>
    /// <returns>The file, or null if its prediction modes exceed the limit of the format.</returns>
    public static byte[]? Encode(
        SamplePlane y, SamplePlane cb, SamplePlane cr, int width, int height, int quality,
        Func<int, IMemoryOwner<ushort>> rent)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Math.Max(width, height), SideMax);
        var (columns, rows) = ((width + 15) / 16, (height + 15) / 16);
        var map = new SegmentMap(y, columns, rows, GetStep(quality));
        var frame = new FrameModes(columns, rows);
        var encoder = new MacroblockEncoder(y, cb, cr, frame);
        using var tokens = new TokenRecorder(columns, rows, rent);
        for (var at = 0; at < map.Indices.Length; at++)
            encoder.Encode(at % columns, at / columns, map.Segments[map.Indices[at]], tokens);
        var (probabilities, coefficients) = tokens.Flush();
        var modes = new BoolEncoder(4 * map.Indices.Length);
        FirstPartition.Write(modes, map, frame, probabilities);
        var first = modes.Finish();
        return first.Length > FirstPartitionBytesMax ? null : CreateFile(first, coefficients.Finish(), width, height);
    }

    // libwebp maps quality to a quantizer index in this way, before it adapts the index to each segment.
    private static double GetStep(int quality)
    {
        var linear = quality < 75 ? quality / 150.0 : (quality / 50.0) - 1;
        var index = Segment.IndexMax * (1 - Math.Cbrt(linear));
        var (below, above) = (Vp8Tables.AcSteps[(int)index], Vp8Tables.AcSteps[(int)index + 1]);
        return below + ((above - below) * (index % 1));
    }

    private static byte[] CreateFile(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, int width, int height)
    {
        // A RIFF chunk has an even length.
        var file = new byte[(HeaderBytes + first.Length + second.Length + 1) & ~1];
        var span = file.AsSpan();
        "RIFF\0\0\0\0WEBPVP8 "u8.CopyTo(span);
        BinaryPrimitives.WriteInt32LittleEndian(span[4..], file.Length - 8);
        BinaryPrimitives.WriteInt32LittleEndian(span[16..], file.Length - ChunkStart);
        // The tag describes a visible key frame of version 0. The start code follows.
        BinaryPrimitives.WriteInt32LittleEndian(span[ChunkStart..], (first.Length << 5) | 0x10);
        ((ReadOnlySpan<byte>)[0x9D, 0x01, 0x2A]).CopyTo(span[23..]);
        BinaryPrimitives.WriteInt32LittleEndian(span[26..], width | (height << 16));
        first.CopyTo(span[HeaderBytes..]);
        second.CopyTo(span[(HeaderBytes + first.Length)..]);
        return file;
    }
}
