using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>
/// The full-range (JFIF) samples of one component. The rows and columns must be padded to whole macroblocks, which have
/// 16 luma or 8 chroma samples per side.
/// </summary>
/// <param name="Stride">The distance between rows in bytes.</param>
public readonly record struct SamplePlane(ReadOnlyMemory<byte> Samples, int Stride)
{
    /// <summary>Reads the 16 luma blocks of a macroblock, and maps them to the range 16 to 235.</summary>
    internal void ReadLuma(int column, int row, Span<Vector128<byte>> blocks)
    {
        var samples = Samples.Span[(16 * ((row * Stride) + column))..];
        for (var y = 0; y < 4; y++)
        {
            var rows = samples[(4 * y * Stride)..];
            var turned = new Square(Read(rows, 0), Read(rows, 1), Read(rows, 2), Read(rows, 3)).Transpose();
            var target = blocks.Slice(4 * y, 4);
            target[0] = Compress(turned.A, 220, 4224);
            target[1] = Compress(turned.B, 220, 4224);
            target[2] = Compress(turned.C, 220, 4224);
            target[3] = Compress(turned.D, 220, 4224);
        }
    }

    /// <summary>Reads the 4 chroma blocks of a macroblock, and maps them to the range 16 to 240.</summary>
    internal void ReadChroma(int column, int row, Span<Vector128<byte>> blocks)
    {
        var samples = Samples.Span[(8 * ((row * Stride) + column))..];
        for (var block = 0; block < 4; block++)
        {
            var rows = samples[(4 * ((block / 2 * Stride) + (block % 2)))..];
            var words = Vector128.Create(
                BitConverter.ToInt32(rows), BitConverter.ToInt32(rows[Stride..]),
                BitConverter.ToInt32(rows[(2 * Stride)..]), BitConverter.ToInt32(rows[(3 * Stride)..]));
            blocks[block] = Compress(words, 225, 4096);
        }
    }

    private Vector128<int> Read(ReadOnlySpan<byte> rows, int row) => Vector128.Create(rows[(row * Stride)..]).AsInt32();

    // Computes (sample × factor + offset) / 256 for each byte.
    private static Vector128<byte> Compress(Vector128<int> block, ushort factor, ushort offset)
    {
        var (pairs, add, low) = (block.AsUInt16(), Vector128.Create(offset), Vector128.Create((ushort)0xFF));
        return (((((pairs & low) * factor) + add) >>> 8) | ((((pairs >>> 8) * factor) + add) & ~low)).AsByte();
    }
}
