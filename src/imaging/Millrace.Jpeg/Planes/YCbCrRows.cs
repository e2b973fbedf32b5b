using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;

namespace Millrace.Jpeg.Planes;

/// <summary>Converts interleaved RGB pixels to YCbCr, as specified by JFIF.</summary>
internal static class YCbCrRows
{
    private const int Step = FloatSquare.Side;
    private const byte None = 0xFF;

    /// <summary>Converts a row to vectors of eight samples, with 128 subtracted from each sample.</summary>
    /// <param name="pixels">The pixels. The last vectors are filled up with copies of the last pixel.</param>
    /// <param name="pixelBytes">3 for RGB, or 4 if each pixel has a fourth byte that is ignored.</param>
    public static void Convert(
        ReadOnlySpan<byte> pixels, int pixelBytes,
        Span<Vector256<float>> luma, Span<Vector256<float>> blue, Span<Vector256<float>> red)
    {
        var spread = pixelBytes == 3
            ? Vector128.Create(0, 1, 2, None, 3, 4, 5, None, 6, 7, 8, None, 9, 10, 11, None)
            : Vector128<byte>.Indices;
        Span<byte> tail = stackalloc byte[2 * Step * sizeof(int)];
        for (int at = 0, x = 0; at < pixels.Length; at += Step * pixelBytes, x++)
        {
            var eight = at + (Step * sizeof(int)) <= pixels.Length
                ? Load(pixels[at..], pixelBytes, spread)
                : Load(Pad(pixels[at..], pixelBytes, tail), pixelBytes, spread);
            var (r, g, b) = (GetChannel(eight), GetChannel(eight >> 8), GetChannel(eight >> 16));
            var y = (r * 0.299f) + (g * 0.587f) + (b * 0.114f);
            luma[x] = y - Vector256.Create(128f);
            blue[x] = (b - y) * (1 / 1.772f);
            red[x] = (r - y) * (1 / 1.402f);
        }
    }

    // ShuffleNative gives the same result on every processor here, because the unused fourth bytes are ignored.
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<int> Load(ReadOnlySpan<byte> pixels, int pixelBytes, Vector128<byte> spread) =>
        Vector256.Create(
            Vector128.ShuffleNative(Vector128.Create(pixels), spread),
            Vector128.ShuffleNative(Vector128.Create(pixels[(4 * pixelBytes)..]), spread)).AsInt32();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static Vector256<float> GetChannel(Vector256<int> pixels) =>
        Vector256.ConvertToSingle(pixels & Vector256.Create(0xFF));

    private static Span<byte> Pad(ReadOnlySpan<byte> pixels, int pixelBytes, Span<byte> target)
    {
        pixels.CopyTo(target);
        for (var at = pixels.Length; at < Step * pixelBytes; at++) target[at] = target[at - pixelBytes];
        return target;
    }
}
