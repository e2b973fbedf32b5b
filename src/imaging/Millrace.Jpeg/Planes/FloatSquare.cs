using System.Runtime.CompilerServices;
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
    public readonly void Transpose(ref FloatSquare target)
    {
        Transpose(Left(0), Left(1), Left(2), Left(3), target[..4]);
        Transpose(Right(0), Right(1), Right(2), Right(3), target[4..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly Vector256<float> Left(int row) => Vector256.Create(this[row].GetLower(), this[row + 4].GetLower());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly Vector256<float> Right(int row) =>
        Vector256.Create(this[row].GetUpper(), this[row + 4].GetUpper());

    // Transposes two adjacent 4 × 4 matrices.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Transpose(
        Vector256<float> a, Vector256<float> b, Vector256<float> c, Vector256<float> d, Span<Vector256<float>> target)
    {
        var (low, lowNext, high, highNext) = (Low(a, c), Low(b, d), High(a, c), High(b, d));
        target[0] = Low(low, lowNext);
        target[1] = High(low, lowNext);
        target[2] = Low(high, highNext);
        target[3] = High(high, highNext);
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
