using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>
/// One component of the current macroblock: its source blocks, its reconstructed blocks, and the reconstructed
/// neighbors from which it is predicted (RFC 6386, section 12).
/// </summary>
/// <param name="side">The number of blocks per side: 4 for luma and 2 for chroma.</param>
/// <param name="columns">The number of macroblocks per row.</param>
internal sealed class BlockGrid(int side, int columns)
{
    /// <summary>The distance between the rows of <see cref="Decoded"/>.</summary>
    public const int Stride = 6;

    // The values that the format defines for samples outside the image.
    private const byte AboveImage = 127;
    private const byte LeftOfImage = 129;

    // The bottom blocks of the previous row of macroblocks.
    private readonly Vector128<byte>[] _above = [.. Enumerable.Repeat(Vector128.Create(AboveImage), side * columns)];
    private Vector128<byte> _average;

    /// <summary>The source blocks in row-major order.</summary>
    public Vector128<byte>[] Source { get; } = new Vector128<byte>[side * side];

    /// <summary>The reconstructed blocks, with a border of neighbors above, to the left and to the right.</summary>
    public Vector128<byte>[] Decoded { get; } = new Vector128<byte>[Stride * (side + 1)];

    /// <summary>Returns the index of a block in <see cref="Decoded"/>.</summary>
    public static int Place(int x, int y) => ((y + 1) * Stride) + x + 1;

    /// <summary>Loads the neighbors of the next macroblock.</summary>
    public void Begin(int column, int row)
    {
        var decoded = Decoded;
        for (var y = -1; y < side; y++)
            decoded[Place(-1, y)] = column > 0 ? decoded[Place(side - 1, y)] : Vector128.Create(LeftOfImage);
        if (row == 0) decoded[0] = Vector128.Create(AboveImage);
        _above.AsSpan(column * side, side).CopyTo(decoded.AsSpan(1));
        // Every block of the right column uses the samples above and to the right of the whole macroblock.
        var right = column + 1 < columns ? _above[(column + 1) * side] : Blocks.RepeatCorner(_above[^1]);
        for (var y = -1; y < side - 1; y++) decoded[Place(side, y)] = right;
        _average = Vector128.Create(ComputeAverage(hasTop: row > 0, hasLeft: column > 0));
    }

    /// <summary>Saves the bottom blocks for the next row of macroblocks.</summary>
    public void End(int column) => Decoded.AsSpan(Place(0, side - 1), side).CopyTo(_above.AsSpan(column * side));

    /// <summary>Returns the squared error of each of the four whole-macroblock predictions.</summary>
    public Vector128<int> MeasurePredictions()
    {
        Vector128<int> dc = default, trueMotion = default, vertical = default, horizontal = default;
        var (decoded, sources) = (Decoded, Source);
        var corner = Blocks.RepeatCorner(decoded[0]);
        for (var y = 0; y < side; y++)
        {
            var left = Blocks.RepeatRightColumn(decoded[Place(-1, y)]);
            for (var x = 0; x < side; x++)
            {
                var (source, top) = (sources[(y * side) + x], Blocks.RepeatBottomRow(decoded[Place(x, -1)]));
                dc += Blocks.SquaredErrors(source, _average);
                trueMotion += Blocks.SquaredErrors(source, Blocks.TrueMotion(top, left, corner));
                vertical += Blocks.SquaredErrors(source, top);
                horizontal += Blocks.SquaredErrors(source, left);
            }
        }
        return Blocks.SumEach(dc, trueMotion, vertical, horizontal);
    }

    /// <summary>Writes the whole-macroblock prediction of every block, in row-major order.</summary>
    public void Predict(Mode mode, Span<Vector128<byte>> predictions)
    {
        var decoded = Decoded;
        var corner = Blocks.RepeatCorner(decoded[0]);
        for (var y = 0; y < side; y++)
        {
            var left = Blocks.RepeatRightColumn(decoded[Place(-1, y)]);
            for (var x = 0; x < side; x++)
            {
                var top = Blocks.RepeatBottomRow(decoded[Place(x, -1)]);
                predictions[(y * side) + x] = mode switch
                {
                    Mode.Dc => _average,
                    Mode.TrueMotion => Blocks.TrueMotion(top, left, corner),
                    Mode.Vertical => top,
                    _ => left,
                };
            }
        }
    }

    private byte ComputeAverage(bool hasTop, bool hasLeft)
    {
        var (sum, count) = (0, 0);
        for (var i = 0; i < side; i++)
        {
            if (hasTop) (sum, count) = (sum + Blocks.Sum(Blocks.RepeatBottomRow(Decoded[Place(i, -1)])), count + 16);
            if (hasLeft) (sum, count) = (sum + Blocks.Sum(Blocks.RepeatRightColumn(Decoded[Place(-1, i)])), count + 16);
        }
        return (byte)(count == 0 ? 128 : (sum + (count / 2)) / count);
    }
}
