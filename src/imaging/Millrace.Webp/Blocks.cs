using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Webp;

/// <summary>Operations on a block of 4 × 4 samples, which is one vector in row-major order.</summary>
internal static class Blocks
{
    /// <summary>A shuffle index that selects 0.</summary>
    public const byte None = 0xFF;

    /// <summary>Returns a block in which every row is the bottom row of the block above.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> RepeatBottomRow(Vector128<byte> above) =>
        Vector128.Shuffle(above.AsInt32(), Vector128.Create(3)).AsByte();

    /// <summary>Returns a block in which every column is the right column of the block to the left.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> RepeatRightColumn(Vector128<byte> left) =>
        Vector128.Shuffle(left, Vector128.Create((byte)3, 3, 3, 3, 7, 7, 7, 7, 11, 11, 11, 11, 15, 15, 15, 15));

    /// <summary>Returns a block that is filled with the bottom right sample of another.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> RepeatCorner(Vector128<byte> block) =>
        Vector128.Shuffle(block, Vector128.Create((byte)15));

    /// <summary>Returns top + left − corner, clamped to the range of a byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> TrueMotion(Vector128<byte> top, Vector128<byte> left, Vector128<byte> corner) =>
        Vector128.SubtractSaturate(
            Vector128.AddSaturate(top, Vector128.SubtractSaturate(left, corner)),
            Vector128.SubtractSaturate(corner, left));

    /// <summary>Returns four partial sums of the squared differences between two blocks.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<int> SquaredErrors(Vector128<byte> one, Vector128<byte> other)
    {
        var errors = (Vector128.Max(one, other) - Vector128.Min(one, other)).AsUInt16();
        return SquareAndAdd(errors & Vector128.Create((ushort)0xFF)) + SquareAndAdd(errors >>> 8);
    }

    /// <summary>Returns the sum of a block's samples.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Sum(Vector128<byte> block) =>
        Vector128.Sum((block.AsUInt16() & Vector128.Create((ushort)0xFF)) + (block.AsUInt16() >>> 8));

    /// <summary>Returns the sum of each of four vectors.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<int> SumEach(Vector128<int> a, Vector128<int> b, Vector128<int> c, Vector128<int> d)
    {
        var turned = new Square(a, b, c, d).Transpose();
        return turned.A + turned.B + (turned.C + turned.D);
    }

    /// <summary>Returns the smallest element.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Min(Vector128<int> values)
    {
        values = Vector128.Min(values, Vector128.Shuffle(values, Vector128.Create(2, 3, 0, 1)));
        return Vector128.Min(values, Vector128.Shuffle(values, Vector128.Create(1, 0, 3, 2))).ToScalar();
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<int> SquareAndAdd(Vector128<ushort> values)
    {
        if (Sse2.IsSupported) return Sse2.MultiplyAddAdjacent(values.AsInt16(), values.AsInt16());
        var squares = (values * values).AsInt32();
        return (squares & Vector128.Create(0xFFFF)) + (squares >>> 16);
    }
}
