using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Webp;

/// <summary>Computes the ten predictions of a 4 × 4 luma subblock (RFC 6386, section 12.3).</summary>
internal static class SubblockPredictor
{
    public const int Modes = 10;

    private const byte N = Blocks.None;

    /// <param name="decoded">The reconstructed blocks. See <see cref="BlockGrid.Decoded"/>.</param>
    /// <param name="place">The index of the subblock.</param>
    /// <param name="modes">Receives the prediction of each mode.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Predict(Vector128<byte>[] decoded, int place, ref Predictions modes)
    {
        var (left, top) = (decoded[place - 1], decoded[place - BlockGrid.Stride]);
        var (corner, right) = (decoded[place - BlockGrid.Stride - 1], decoded[place - BlockGrid.Stride + 1]);
        // The edge runs up the left column, through the corner and along the top row. Both ends are repeated.
        var edge = Vector128.Shuffle(left, Vector128.Create(15, 15, 11, 7, 3, N, N, N, N, N, N, N, N, N, N, N))
            | Vector128.Shuffle(corner, Vector128.Create(N, N, N, N, N, 15, N, N, N, N, N, N, N, N, N, N))
            | Vector128.Shuffle(top, Vector128.Create(N, N, N, N, N, N, 12, 13, 14, 15, N, N, N, N, N, N))
            | Vector128.Shuffle(right, Vector128.Create(N, N, N, N, N, N, N, N, N, N, 12, 13, 14, 15, 15, 15));
        var sides = Vector128.Shuffle(edge, Vector128.Create(1, N, 2, N, 3, N, 4, N, 6, N, 7, N, 8, N, 9, N));
        modes[(int)Mode.Dc] = Vector128.Create((byte)((Vector128.Sum(sides.AsUInt16()) + 4) >> 3));
        modes[(int)Mode.TrueMotion] = Blocks.TrueMotion(
            Blocks.RepeatBottomRow(top), Blocks.RepeatRightColumn(left), Blocks.RepeatCorner(corner));
        var before = Vector128.Shuffle(edge, Vector128.Create(N, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14));
        var after = Vector128.Shuffle(edge, Vector128.Create(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, N));
        var three = Average(edge, (before & after) + ((before ^ after) >>> 1));
        PredictDirections(Average(edge, after), three, ref modes);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> Average(Vector128<byte> one, Vector128<byte> other) =>
        (one | other) - ((one ^ other) >>> 1);

    // Each sample of a directional mode is the average of two edge samples, or the weighted average of three.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void PredictDirections(Vector128<byte> two, Vector128<byte> three, ref Predictions modes)
    {
        modes[(int)Mode.Vertical] =
            Vector128.Shuffle(three, Vector128.Create((byte)6, 7, 8, 9, 6, 7, 8, 9, 6, 7, 8, 9, 6, 7, 8, 9));
        modes[(int)Mode.Horizontal] =
            Vector128.Shuffle(three, Vector128.Create((byte)4, 4, 4, 4, 3, 3, 3, 3, 2, 2, 2, 2, 1, 1, 1, 1));
        modes[(int)Mode.RightDown] =
            Vector128.Shuffle(three, Vector128.Create((byte)5, 6, 7, 8, 4, 5, 6, 7, 3, 4, 5, 6, 2, 3, 4, 5));
        modes[(int)Mode.VerticalRight] =
            Vector128.Shuffle(three, Vector128.Create(N, N, N, N, 5, 6, 7, 8, 4, N, N, N, 3, 5, 6, 7))
            | Vector128.Shuffle(two, Vector128.Create(5, 6, 7, 8, N, N, N, N, N, 5, 6, 7, N, N, N, N));
        modes[(int)Mode.LeftDown] =
            Vector128.Shuffle(three, Vector128.Create((byte)7, 8, 9, 10, 8, 9, 10, 11, 9, 10, 11, 12, 10, 11, 12, 13));
        modes[(int)Mode.VerticalLeft] =
            Vector128.Shuffle(three, Vector128.Create(N, N, N, N, 7, 8, 9, 10, N, N, N, 11, 8, 9, 10, 12))
            | Vector128.Shuffle(two, Vector128.Create(6, 7, 8, 9, N, N, N, N, 7, 8, 9, N, N, N, N, N));
        modes[(int)Mode.HorizontalDown] =
            Vector128.Shuffle(three, Vector128.Create(N, 5, 6, 7, N, 4, N, 5, N, 3, N, 4, N, 2, N, 3))
            | Vector128.Shuffle(two, Vector128.Create(4, N, N, N, 3, N, 4, N, 2, N, 3, N, 1, N, 2, N));
        modes[(int)Mode.HorizontalUp] =
            Vector128.Shuffle(three, Vector128.Create(N, 3, N, 2, N, 2, N, 1, N, 1, N, N, N, N, N, N))
            | Vector128.Shuffle(two, Vector128.Create(3, N, 2, N, 2, N, 1, N, 1, N, 0, 0, 0, 0, 0, 0));
    }
}

/// <summary>The prediction of a subblock in each mode.</summary>
[InlineArray(SubblockPredictor.Modes)]
internal struct Predictions
{
    private Vector128<byte> _first;
}
