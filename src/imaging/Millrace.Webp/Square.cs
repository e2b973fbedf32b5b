using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Webp;

/// <summary>A 4 × 4 matrix of integers, with the transforms of VP8 (RFC 6386, sections 14.3 and 14.4).</summary>
internal struct Square(Vector128<int> a, Vector128<int> b, Vector128<int> c, Vector128<int> d)
{
    public Vector128<int> A = a;
    public Vector128<int> B = b;
    public Vector128<int> C = c;
    public Vector128<int> D = d;

    /// <summary>The fixed-point scale of the coefficients that the forward transforms return.</summary>
    public const int Precision = 2;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Square Load(ReadOnlySpan<int> values) => new(
        Vector128.Create(values), Vector128.Create(values[4..]), Vector128.Create(values[8..]),
        Vector128.Create(values[12..]));

    /// <summary>Returns the DCT of the difference between two blocks, times <see cref="Precision"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Square ForwardDct(Vector128<byte> source, Vector128<byte> prediction)
    {
        var (one, other) = (ToColumns(source), ToColumns(prediction));
        var difference = new Square(one.A - other.A, one.B - other.B, one.C - other.C, one.D - other.D);
        return difference.ForwardPass().Transpose().ForwardPass();
    }

    /// <summary>Adds the inverse DCT of these coefficients to a prediction, exactly as a decoder does.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly Vector128<byte> Reconstruct(Vector128<byte> prediction)
    {
        var turned = InversePass().Transpose();
        turned.A += Vector128.Create(4);
        var (residue, columns) = (turned.InversePass(), ToColumns(prediction));
        return (Clamp(columns.A + (residue.A >> 3)) | (Clamp(columns.B + (residue.B >> 3)) << 8)
            | (Clamp(columns.C + (residue.C >> 3)) << 16) | (Clamp(columns.D + (residue.D >> 3)) << 24)).AsByte();
    }

    /// <summary>Returns the Walsh-Hadamard transform of the DC coefficients, at their scale.</summary>
    public readonly Square ForwardWht() => Hadamard().Shift(0, 1);

    /// <summary>Returns the DC coefficients, exactly as a decoder computes them.</summary>
    public readonly Square InverseWht() => Hadamard().Shift(3, 3);

    public readonly void CopyTo(Span<int> values)
    {
        A.CopyTo(values);
        B.CopyTo(values[4..]);
        C.CopyTo(values[8..]);
        D.CopyTo(values[12..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly Square Transpose()
    {
        var (even0, even1, odd0, odd1) = (Low(A, C), High(A, C), Low(B, D), High(B, D));
        return new(Low(even0, odd0), High(even0, odd0), Low(even1, odd1), High(even1, odd1));
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Low(Vector128<int> one, Vector128<int> other) => Sse2.IsSupported
        ? Sse2.UnpackLow(one, other)
        : Vector128.Shuffle(one, Vector128.Create(0, -1, 1, -1))
            | Vector128.Shuffle(other, Vector128.Create(-1, 0, -1, 1));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> High(Vector128<int> one, Vector128<int> other) => Sse2.IsSupported
        ? Sse2.UnpackHigh(one, other)
        : Vector128.Shuffle(one, Vector128.Create(2, -1, 3, -1))
            | Vector128.Shuffle(other, Vector128.Create(-1, 2, -1, 3));

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Square ToColumns(Vector128<byte> block)
    {
        var (rows, mask) = (block.AsInt32(), Vector128.Create(0xFF));
        return new(rows & mask, (rows >> 8) & mask, (rows >> 16) & mask, rows >>> 24);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> Clamp(Vector128<int> values) =>
        Vector128.Min(Vector128.Max(values, default), Vector128.Create(255));

    // The factors are √2·cos(π/8) and √2·sin(π/8) in 4096ths.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly Square ForwardPass()
    {
        var (outer, inner, far, near) = (A + D, B + C, A - D, B - C);
        var half = Vector128.Create(2048);
        return new(
            outer + inner, ((far * 5352) + (near * 2217) + half) >> 12,
            outer - inner, ((far * 2217) - (near * 5352) + half) >> 12);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly Square InversePass()
    {
        var (sum, difference) = (A + C, A - C);
        var near = ((B * 35468) >> 16) - (D + ((D * 20091) >> 16));
        var far = B + ((B * 20091) >> 16) + ((D * 35468) >> 16);
        return new(sum + far, difference + near, difference - near, sum - far);
    }

    private readonly Square Hadamard() => HadamardPass().Transpose().HadamardPass().Transpose();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private readonly Square HadamardPass()
    {
        var (outer, inner, far, near) = (A + D, B + C, A - D, B - C);
        return new(outer + inner, far + near, outer - inner, far - near);
    }

    private readonly Square Shift(int rounding, int bits)
    {
        var add = Vector128.Create(rounding);
        return new((A + add) >> bits, (B + add) >> bits, (C + add) >> bits, (D + add) >> bits);
    }
}
