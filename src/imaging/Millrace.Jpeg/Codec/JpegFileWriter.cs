using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>A scan that is ready to be written.</summary>
/// <param name="Components">The indices of its planes.</param>
/// <param name="Band">The first and the last coefficient, in zigzag order.</param>
internal sealed record OutputScan(int[] Components, (int First, int Last) Band, BlockTokens Tokens);

/// <summary>Writes the segments and the scans of a JPEG file. A file with several scans is progressive.</summary>
internal static class JpegFileWriter
{
    /// <param name="steps">The quantization tables in row-major order.</param>
    public static byte[] Write(PlanarImage image, byte[][] steps, List<OutputScan> scans)
    {
        List<byte[]> parts =
            [BuildFrameHeader(image, steps, isProgressive: scans.Count > 1), .. scans.SelectMany(Finish), [0xFF, 0xD9]];
        var (file, at) = (GC.AllocateUninitializedArray<byte>(parts.Sum(part => part.Length)), 0);
        foreach (var part in parts)
        {
            part.CopyTo(file, at);
            at += part.Length;
        }
        return file;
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

    private static IEnumerable<byte[]> Finish(OutputScan scan)
    {
        var data = scan.Tokens.Finish();
        var color = (scan.Band.First == 0 ? 0x10 : 0) | (scan.Band.Last > 0 ? 1 : 0);
        var components = scan.Components.SelectMany(i => new[] { (byte)(i + 1), (byte)(i == 0 ? 0 : color) });
        byte[] header = [(byte)scan.Components.Length, .. components, (byte)scan.Band.First, (byte)scan.Band.Last, 0];
        return [BuildSegment(0xC4, [.. scan.Tokens.HuffmanTables]), BuildSegment(0xDA, header), .. data];
    }

    private static byte[] BuildSegment(byte code, byte[] body) =>
        [0xFF, code, (byte)((body.Length + 2) >> 8), (byte)(body.Length + 2), .. body];
}
