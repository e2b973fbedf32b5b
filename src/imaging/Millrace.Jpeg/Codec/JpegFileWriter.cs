using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>A scan that is ready to be written.</summary>
/// <param name="Components">The indices of its planes.</param>
/// <param name="Band">The first and the last coefficient, in zigzag order.</param>
internal sealed record OutputScan(int[] Components, (int First, int Last) Band, BlockTokens Tokens);

/// <summary>Writes the segments and the scans of a JPEG file. A file with several scans is progressive.</summary>
internal static class JpegFileWriter
{
    private const int Overhead = 1024;

    /// <summary>An upper bound on the encoded bytes per pixel, at quality 100 without chroma subsampling.</summary>
    private const int PixelBytesMax = 12;

    private static readonly HuffmanCodes[] StandardCodes =
    [
        StandardHuffmanCodes.Luminance.DcCodes, StandardHuffmanCodes.Luminance.AcCodes,
        StandardHuffmanCodes.Chrominance.DcCodes, StandardHuffmanCodes.Chrominance.AcCodes,
    ];

    /// <param name="steps">The quantization tables in row-major order.</param>
    /// <param name="optimised">Whether each scan gets optimal Huffman tables instead of the standard ones.</param>
    public static byte[] Write(PlanarImage image, byte[][] steps, List<OutputScan> scans, bool optimised)
    {
        // The padding of the last blocks is encoded too.
        var padded = (image.Width + (2L * Component.BlockSide)) * (image.Height + (2 * Component.BlockSide));
        var bytesMax = Math.Min((padded * PixelBytesMax) + (64 * Overhead), Array.MaxLength);
        var writer = new SequentialWriter(Overhead + (image.Width * image.Height / 2), (int)bytesMax);
        var isWritten = writer.Append(BuildFrameHeader(image, steps, isProgressive: scans.Count > 1))
            && scans.TrueForAll(scan => WriteScan(scan, writer, optimised)) && writer.Append([0xFF, 0xD9]);
        if (!isWritten) throw new InvalidOperationException("The encoded JPEG exceeded its maximum possible size.");
        return writer.ToArray();
    }

    private static byte[] BuildFrameHeader(PlanarImage image, byte[][] steps, bool isProgressive)
    {
        var (width, height, sampling) = (image.Width, image.Height, (byte)(image.Sampling * 0x11));
        var components = image.Planes.SelectMany(
            (_, i) => i == 0 ? [1, sampling, 0] : new byte[] { (byte)(i + 1), 0x11, 1 });
        return
        [
            0xFF, 0xD8,
            .. BuildSegment(
                0xDB, [.. steps.SelectMany((one, i) => Zigzag.NaturalOrder.Select(at => one[at]).Prepend((byte)i))]),
            .. BuildSegment(isProgressive ? (byte)0xC2 : (byte)0xC0,
            [
                8, (byte)(height >> 8), (byte)height, (byte)(width >> 8), (byte)width, (byte)image.Planes.Count,
                .. components,
            ]),
        ];
    }

    private static bool WriteScan(OutputScan scan, SequentialWriter writer, bool optimised)
    {
        var codes = new HuffmanCodes?[BlockTokens.Tables];
        var tables = new List<byte>();
        for (var i = 0; i < codes.Length; i++)
        {
            var frequencies = scan.Tokens.GetFrequencies(i);
            if (!frequencies.AsSpan().ContainsAnyExcept(0)) continue;
            var table = codes[i] = optimised ? OptimalCodes.Build(frequencies) : StandardCodes[i];
            tables.AddRange([(byte)(((i & 1) << 4) | (i >> 1)), .. table.Table]);
        }
        var color = (scan.Band.First == 0 ? 0x10 : 0) | (scan.Band.Last > 0 ? 1 : 0);
        var components = scan.Components.SelectMany(i => new[] { (byte)(i + 1), (byte)(i == 0 ? 0 : color) });
        byte[] header = [(byte)scan.Components.Length, .. components, (byte)scan.Band.First, (byte)scan.Band.Last, 0];
        return writer.Append([.. BuildSegment(0xC4, [.. tables]), .. BuildSegment(0xDA, header)])
            && scan.Tokens.Write(codes, writer) && writer.EndScan();
    }

    private static byte[] BuildSegment(byte code, byte[] body) =>
        [0xFF, code, (byte)((body.Length + 2) >> 8), (byte)(body.Length + 2), .. body];
}
