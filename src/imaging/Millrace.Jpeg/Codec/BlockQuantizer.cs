using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// Computes the forward DCT of a block and quantizes the result. Uses the Arai-Agui-Nakajima algorithm, with its scale
/// factors folded into the divisors.
/// </summary>
internal sealed class BlockQuantizer
{
    private const int Side = Component.BlockSide;

    // Adding 1.5 × 2^23 to a float rounds it to an integer, because no mantissa bits remain for the fraction. The
    // result is the same on every processor.
    private const float RoundingConstant = 12_582_912;

    // An AC coefficient below this many steps becomes 0. Rounding it up to 1 would cost more than it improves.
    private const float DeadZone = 0.62f;

    private static readonly double[] Scales =
        [.. Enumerable.Range(0, Side).Select(k => k == 0 ? Math.Sqrt(Side) : 4 * Math.Cos(k * Math.PI / 16))];

    private readonly FloatSquare _factors;
    private FloatSquare _rows;
    private FloatSquare _columns;

    /// <param name="steps">The quantization table in row-major order.</param>
    public BlockQuantizer(byte[] steps)
    {
        var factors = MemoryMarshal.Cast<Vector256<float>, float>((Span<Vector256<float>>)_factors);
        for (var i = 0; i < steps.Length; i++)
            factors[Transposed(i)] = (float)(1 / (steps[i] * Scales[i / Side] * Scales[i % Side]));
    }

    /// <summary>Maps a zigzag index to the index at which <see cref="Quantize"/> stores that coefficient.</summary>
    public static byte[] CoefficientIndices { get; } =
        [.. Zigzag.NaturalOrder.Select(place => (byte)Transposed(place))];

    // Maps a column and a bit mask of its eight coefficients to the equivalent mask in zigzag order.
    private static ulong[] ZigzagMasks { get; } = BuildZigzagMasks();

    /// <summary>
    /// Computes the quantized coefficients of a block. With 8-bit samples, they always fit a baseline JPEG.
    /// </summary>
    /// <param name="pixels">The samples, starting at the top-left corner of the block.</param>
    /// <param name="stride">The distance between rows in bytes.</param>
    /// <param name="coefficients">Receives the 64 coefficients in column-major order.</param>
    /// <returns>A bit mask of the nonzero AC coefficients, in zigzag order.</returns>
    public ulong Quantize(ReadOnlySpan<byte> pixels, int stride, Span<short> coefficients)
    {
        for (var y = 0; y < Side; y++) _rows[y] = Packing.ToFloats(pixels[(y * stride)..]) - Vector256.Create(128f);
        Transform(ref _rows);
        _rows.Transpose(ref _columns);
        Transform(ref _columns);
        var target = MemoryMarshal.Cast<short, Vector128<short>>(coefficients)[..Side];
        var (masks, zeros, magic) = (ZigzagMasks, 1UL, Vector256.Create(RoundingConstant));
        // The DC coefficient has no dead zone.
        var zone = Vector256.Create(DeadZone).WithElement(0, 0);
        for (var x = 0; x < Side; x++, zone = Vector256.Create(DeadZone))
        {
            var scaled = _columns[x] * _factors[x];
            var whole = ((scaled + magic).AsInt32() - magic.AsInt32())
                & Vector256.GreaterThanOrEqual(Vector256.Abs(scaled), zone).AsInt32();
            target[x] = Packing.ToWords(whole);
            zeros |= masks[(x << Side) + (int)Vector256.Equals(whole, default).ExtractMostSignificantBits()];
        }
        return ~zeros;
    }

    // Transforms all eight columns in parallel. The sums of mirrored rows give the even frequencies, and their
    // differences give the odd frequencies.
    private static void Transform(ref FloatSquare rows)
    {
        const float cos4 = 0.70710678f, cos6 = 0.38268343f, cos2 = 0.92387953f;
        var (s0, s1, s2, s3) = (rows[0] + rows[7], rows[1] + rows[6], rows[2] + rows[5], rows[3] + rows[4]);
        var (d0, d1, d2, d3) = (rows[0] - rows[7], rows[1] - rows[6], rows[2] - rows[5], rows[3] - rows[4]);
        var (outer, inner, slope) = (s0 + s3, s1 + s2, s0 - s3);
        var bend = (s1 - s2 + slope) * cos4;
        rows[0] = outer + inner;
        rows[4] = outer - inner;
        rows[2] = slope + bend;
        rows[6] = slope - bend;
        var (near, middle, far) = (d3 + d2, (d2 + d1) * cos4, d1 + d0);
        var (low, high) = ((far * cos2) + (near * cos6), (near * cos2) - (far * cos6));
        rows[1] = d0 + middle + low;
        rows[7] = d0 + middle - low;
        rows[5] = d0 - middle + high;
        rows[3] = d0 - middle - high;
    }

    private static int Transposed(int place) => (place % Side * Side) + (place / Side);

    private static ulong[] BuildZigzagMasks()
    {
        var masks = new ulong[Side << Side];
        for (var number = 0; number < CoefficientIndices.Length; number++)
        {
            var (column, row) = Math.DivRem((int)CoefficientIndices[number], Side);
            for (var mask = 0; mask < 1 << Side; mask++)
                masks[(column << Side) + mask] |= (ulong)((mask >> row) & 1) << number;
        }
        return masks;
    }
}
