using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>Converts YCbCr planes to interleaved RGB pixels, as specified by JFIF.</summary>
internal static class RgbPixels
{
    private const int Step = 8;
    private const byte None = 0xFF;

    /// <summary>Writes whole rows of pixels, with three bytes per pixel, or one for grayscale.</summary>
    /// <param name="planes">
    /// The planes. The chroma planes have either the full size or half the width and height.
    /// </param>
    /// <param name="top">The first row to convert.</param>
    public static void FromPlanes(Plane[] planes, int top, Span<byte> pixels)
    {
        var luma = planes[0];
        var rowBytes = luma.Width * planes.Length;
        var shift = (planes[^1].Width, planes[^1].Height) == (luma.Width, luma.Height) ? 0 : 1;
        var mixed = new byte[(luma.Stride * 3) + Step];
        for (var y = top; !pixels.IsEmpty; y++, pixels = pixels[rowBytes..])
        {
            var row = luma.RowAt(y)[..luma.Stride];
            if (planes.Length > 1)
            {
                ConvertRow(row, planes[1].RowAt(y >> shift), planes[2].RowAt(y >> shift), shift, mixed);
                row = mixed;
            }
            row[..rowBytes].CopyTo(pixels);
        }
    }

    private static void ConvertRow(
        ReadOnlySpan<byte> luma, ReadOnlySpan<byte> blue, ReadOnlySpan<byte> red, int shift, Span<byte> target)
    {
        for (var x = 0; x < luma.Length; x += Step)
        {
            var y = Read(luma[x..], 0) + Vector256.Create(0.5f);
            var cb = Read(blue[(x >> shift)..], shift) - Vector256.Create(128f);
            var cr = Read(red[(x >> shift)..], shift) - Vector256.Create(128f);
            var redGreen = Packing.ToBytes(
                ToWords(y + (cr * 1.402f)), ToWords(y - (cb * 0.344136f) - (cr * 0.714136f)));
            Interleave(redGreen, Packing.ToBytes(ToWords(y + (cb * 1.772f)), default), target[(3 * x)..]);
        }
    }

    // Reads eight samples, or reads four subsampled ones and duplicates each.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> Read(ReadOnlySpan<byte> samples, int shift)
    {
        if (shift == 0) return Packing.ToFloats(samples);
        var four = Vector128.CreateScalar(BinaryPrimitives.ReadUInt32LittleEndian(samples)).AsByte();
        return Packing.ToFloats(Vector128.Shuffle(
            four, Vector128.Create(0, None, 0, None, 1, None, 1, None, 2, None, 2, None, 3, None, 3, None)).AsInt16());
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<short> ToWords(Vector256<float> values) =>
        Packing.ToWords(Vector256.ConvertToInt32Native(values));

    // Writes 24 bytes, plus four extra bytes that the next pixels overwrite.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Interleave(Vector128<byte> redGreen, Vector128<byte> blue, Span<byte> target)
    {
        InterleaveFour(redGreen, blue).CopyTo(target);
        InterleaveFour((redGreen.AsUInt64() >> 32).AsByte(), (blue.AsUInt64() >> 32).AsByte()).CopyTo(target[12..]);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector128<byte> InterleaveFour(Vector128<byte> redGreen, Vector128<byte> blue) =>
        Vector128.Shuffle(redGreen, Vector128.Create(0, 8, None, 1, 9, None, 2, 10, None, 3, 11, None, 0, 0, 0, 0))
        | Vector128.Shuffle(
            blue, Vector128.Create(None, None, 0, None, None, 1, None, None, 2, None, None, 3, 0, 0, 0, 0));
}
