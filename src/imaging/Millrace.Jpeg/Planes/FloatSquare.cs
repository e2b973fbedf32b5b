using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.Arm;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Jpeg.Planes;

/// <summary>An 8 × 8 matrix of floats.</summary>
[InlineArray(Side)]
internal struct FloatSquare
{
    public const int Side = 8;

    private Vector256<float> _first;

    /// <summary>Writes the transpose of this matrix to <paramref name="target"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void Transpose(ref FloatSquare target) => Transpose(
        MemoryMarshal.Cast<Vector256<float>, Vector128<float>>((ReadOnlySpan<Vector256<float>>)this), 2, target, 1);

    /// <summary>Transposes a matrix whose rows are not adjacent.</summary>
    /// <param name="source">The halves of the rows, which start at multiples of <paramref name="step"/>.</param>
    /// <param name="target">Receives the columns, at multiples of <paramref name="stride"/>.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Transpose(
        ReadOnlySpan<Vector128<float>> source, int step, Span<Vector256<float>> target, int stride)
    {
        TransposeHalf(source, step, 0, target, stride);
        TransposeHalf(source, step, 1, target, stride);
    }

    // Transposes two 4 × 4 matrices, one above the other.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void TransposeHalf(
        ReadOnlySpan<Vector128<float>> source, int step, int half, Span<Vector256<float>> target, int stride)
    {
        var a = Vector256.Create(source[half], source[(4 * step) + half]);
        var b = Vector256.Create(source[step + half], source[(5 * step) + half]);
        var c = Vector256.Create(source[(2 * step) + half], source[(6 * step) + half]);
        var d = Vector256.Create(source[(3 * step) + half], source[(7 * step) + half]);
        var (low, lowNext, high, highNext) = (Low(a, c), Low(b, d), High(a, c), High(b, d));
        target[4 * half * stride] = Low(low, lowNext);
        target[((4 * half) + 1) * stride] = High(low, lowNext);
        target[((4 * half) + 2) * stride] = Low(high, highNext);
        target[((4 * half) + 3) * stride] = High(high, highNext);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Low(Vector256<float> one, Vector256<float> other) => Avx.IsSupported
        ? Avx.UnpackLow(one, other)
        : Vector256.Create(Low(one.GetLower(), other.GetLower()), Low(one.GetUpper(), other.GetUpper()));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> High(Vector256<float> one, Vector256<float> other) => Avx.IsSupported
        ? Avx.UnpackHigh(one, other)
        : Vector256.Create(High(one.GetLower(), other.GetLower()), High(one.GetUpper(), other.GetUpper()));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<float> Low(Vector128<float> one, Vector128<float> other)
    {
        if (Sse.IsSupported) return Sse.UnpackLow(one, other);
        if (AdvSimd.Arm64.IsSupported) return AdvSimd.Arm64.ZipLow(one, other);
        return Vector128.Create(one[0], other[0], one[1], other[1]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<float> High(Vector128<float> one, Vector128<float> other)
    {
        if (Sse.IsSupported) return Sse.UnpackHigh(one, other);
        if (AdvSimd.Arm64.IsSupported) return AdvSimd.Arm64.ZipHigh(one, other);
        return Vector128.Create(one[2], other[2], one[3], other[3]);
    }
}
