using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// Widens and narrows vector elements. Uses x86 intrinsics where available because the portable APIs do not compile to
/// the equivalent single instructions.
/// </summary>
internal static class Packing
{
    /// <summary>Narrows 32-bit integers to 16 bits with saturation.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<short> ToWords(Vector256<int> values) => Sse2.IsSupported
        ? Sse2.PackSignedSaturate(values.GetLower(), values.GetUpper())
        : Vector128.NarrowWithSaturation(values.GetLower(), values.GetUpper());

    /// <summary>Narrows 16-bit integers to bytes, clamping them to the range 0 to 255.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector128<byte> ToBytes(Vector128<short> lower, Vector128<short> upper) => Sse2.IsSupported
        ? Sse2.PackUnsignedSaturate(lower, upper)
        : Vector128.NarrowWithSaturation(
            Vector128.Max(lower, default).AsUInt16(), Vector128.Max(upper, default).AsUInt16());

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> ToFloats(Vector128<short> values) => Vector256.ConvertToSingle(Avx2.IsSupported
        ? Avx2.ConvertToVector256Int32(values)
        : Vector256.Create(Vector128.WidenLower(values), Vector128.WidenUpper(values)));

    /// <summary>Converts the first eight bytes to floats.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> ToFloats(ReadOnlySpan<byte> bytes) =>
        ToFloats(BinaryPrimitives.ReadUInt64LittleEndian(bytes));

    /// <summary>Converts eight bytes to floats, starting with the lowest.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<float> ToFloats(ulong bytes)
    {
        var eight = Vector128.CreateScalar(bytes).AsByte();
        return Avx2.IsSupported
            ? Vector256.ConvertToSingle(Avx2.ConvertToVector256Int32(eight))
            : ToFloats(Vector128.WidenLower(eight).AsInt16());
    }

    /// <summary>
    /// Clamps integers to the range 0 to 255. The four bytes of each result come from the four vectors, in order.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static Vector256<int> Interleave(Vector256<int> a, Vector256<int> b, Vector256<int> c, Vector256<int> d)
    {
        var order = Vector128.Create((byte)0, 4, 8, 12, 1, 5, 9, 13, 2, 6, 10, 14, 3, 7, 11, 15);
        if (Avx2.IsSupported)
        {
            var bytes = Avx2.PackUnsignedSaturate(Avx2.PackSignedSaturate(a, b), Avx2.PackSignedSaturate(c, d));
            return Avx2.Shuffle(bytes, Vector256.Create(order)).AsInt32();
        }
        var lower = ToBytes(ToWords(a.WithUpper(b.GetLower())), ToWords(c.WithUpper(d.GetLower())));
        var upper = ToBytes(ToWords(b.WithLower(a.GetUpper())), ToWords(d.WithLower(c.GetUpper())));
        return Vector256.Create(Vector128.Shuffle(lower, order), Vector128.Shuffle(upper, order)).AsInt32();
    }
}
