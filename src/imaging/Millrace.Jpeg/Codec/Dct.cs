using System.Runtime.CompilerServices;
using Millrace.Jpeg.Planes;

namespace Millrace.Jpeg.Codec;

/// <summary>
/// The Arai-Agui-Nakajima algorithm for the DCT of eight values, applied to eight columns in parallel. Its scale
/// factors are left to the caller, which folds them into the quantization steps.
/// </summary>
internal static class Dct
{
    private const int Side = Component.BlockSide;
    private const float Cos2 = 0.92387953f;
    private const float Cos4 = 0.70710678f;
    private const float Cos6 = 0.38268343f;

    private static readonly double[] Scales =
        [.. Enumerable.Range(0, Side).Select(k => k == 0 ? Math.Sqrt(Side) : 4 * Math.Cos(k * Math.PI / 16))];

    /// <summary>Returns the divisor for a coefficient after two forward passes, or before two inverse passes.</summary>
    /// <param name="index">The row-major index of the coefficient in its block.</param>
    public static double GetScale(int index) => Scales[index / Side] * Scales[index % Side];

    /// <summary>The sums of mirrored rows give the even frequencies, and their differences the odd ones.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Forward(ref FloatSquare rows)
    {
        var (s0, s1, s2, s3) = (rows[0] + rows[7], rows[1] + rows[6], rows[2] + rows[5], rows[3] + rows[4]);
        var (d0, d1, d2, d3) = (rows[0] - rows[7], rows[1] - rows[6], rows[2] - rows[5], rows[3] - rows[4]);
        var (outer, inner, slope) = (s0 + s3, s1 + s2, s0 - s3);
        var bend = (s1 - s2 + slope) * Cos4;
        rows[0] = outer + inner;
        rows[4] = outer - inner;
        rows[2] = slope + bend;
        rows[6] = slope - bend;
        var (near, middle, far) = (d3 + d2, (d2 + d1) * Cos4, d1 + d0);
        var (low, high) = ((far * Cos2) + (near * Cos6), (near * Cos2) - (far * Cos6));
        rows[1] = d0 + middle + low;
        rows[7] = d0 + middle - low;
        rows[5] = d0 - middle + high;
        rows[3] = d0 - middle - high;
    }

    /// <summary>The transpose of <see cref="Forward"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Inverse(in FloatSquare waves, ref FloatSquare rows)
    {
        var (outer, inner, bend) = (waves[0] + waves[4], waves[0] - waves[4], (waves[2] - waves[6]) * Cos4);
        var slope = waves[2] + waves[6] + bend;
        var (s0, s1, s2, s3) = (outer + slope, inner + bend, inner - bend, outer - slope);
        var (low, high) = (waves[1] - waves[7], waves[5] - waves[3]);
        var (edge, center) = (waves[1] + waves[7], waves[5] + waves[3]);
        var (far, near, middle) = ((low * Cos2) - (high * Cos6), (low * Cos6) + (high * Cos2), (edge - center) * Cos4);
        var (d0, d1, d2) = (edge + center + far, far + middle, middle + near);
        rows[0] = s0 + d0;
        rows[1] = s1 + d1;
        rows[2] = s2 + d2;
        rows[3] = s3 + near;
        rows[4] = s3 - near;
        rows[5] = s2 - d2;
        rows[6] = s1 - d1;
        rows[7] = s0 - d0;
    }
}
