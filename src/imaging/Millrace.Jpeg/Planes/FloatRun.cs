using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// A run of 32 floats from a row or column. Additions have a fixed order and do not use fused multiply-add, so the
/// output is identical on every processor, regardless of vector width.
/// </summary>
[InlineArray(Vectors)]
internal struct FloatRun
{
    public const int Vectors = 4;
    public const int Length = Vectors * FloatSquare.Side;

    /// <summary>The JPEG level shift of 128, plus 0.5 for rounding.</summary>
    private const float LevelShift = 128.5f;

    private Vector256<float> _first;

    /// <summary>Computes the weighted sum of runs that are evenly spaced in a ring buffer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Sum(
        ReadOnlySpan<FloatRun> ring, int first, int stride, ReadOnlySpan<float> weights, ref FloatRun sum)
    {
        Vector256<float> a = default, b = default, c = default, d = default;
        var at = first;
        foreach (var each in weights)
        {
            if ((uint)at >= (uint)ring.Length) at -= ring.Length;
            ref readonly var run = ref ring[at];
            var weight = Vector256.Create(each);
            a += run[0] * weight;
            b += run[1] * weight;
            c += run[2] * weight;
            d += run[3] * weight;
            at += stride;
        }
        sum[0] = a;
        sum[1] = b;
        sum[2] = c;
        sum[3] = d;
    }

    /// <summary>Computes the weighted sum of consecutive runs.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Sum(ReadOnlySpan<FloatRun> runs, ReadOnlySpan<float> weights, ref FloatRun sum)
    {
        Vector256<float> a = default, b = default, c = default, d = default;
        var i = 0;
        foreach (ref readonly var run in runs)
        {
            var weight = Vector256.Create(weights[i++]);
            a += run[0] * weight;
            b += run[1] * weight;
            c += run[2] * weight;
            d += run[3] * weight;
        }
        sum[0] = a;
        sum[1] = b;
        sum[2] = c;
        sum[3] = d;
    }

    /// <summary>Like <see cref="WriteSamples"/>, but each result has one sample from each of the vectors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<int> Interleave(
        Vector256<float> a, Vector256<float> b, Vector256<float> c, Vector256<float> d) =>
        Packing.Interleave(Round(a), Round(b), Round(c), Round(d));

    /// <summary>Writes 32 samples: level-shifted, rounded and clamped.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly void WriteSamples(Span<byte> target)
    {
        Packing.ToBytes(Packing.ToWords(Round(this[0])), Packing.ToWords(Round(this[1]))).CopyTo(target);
        Packing.ToBytes(Packing.ToWords(Round(this[2])), Packing.ToWords(Round(this[3])))
            .CopyTo(target[(Length / 2)..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Round(Vector256<float> values) => Vector256.ConvertToInt32Native(
        Vector256.MinNative(values + Vector256.Create(LevelShift), Vector256.Create(255f)));
}
