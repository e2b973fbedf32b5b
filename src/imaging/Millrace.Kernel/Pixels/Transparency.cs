using System.Runtime.InteropServices;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Works on 8-bit RGBA pixels. As a little-endian integer, a pixel has its alpha in the highest byte.
/// </summary>
internal static class Transparency
{
    private const int Side = 8;
    private const uint VisibleMin = 0x0100_0000;

    public static bool IsOpaque(ReadOnlySpan<byte> rgba) =>
        !MemoryMarshal.Cast<byte, uint>(rgba).ContainsAnyInRange(0u, 0xFEFF_FFFF);

    /// <summary>Returns the alpha channel.</summary>
    public static byte[] GetAlpha(ReadOnlySpan<byte> rgba)
    {
        var alpha = new byte[rgba.Length / sizeof(uint)];
        for (var i = 0; i < alpha.Length; i++) alpha[i] = rgba[(sizeof(uint) * i) + 3];
        return alpha;
    }

    /// <summary>
    /// Gives invisible pixels the average visible color of their block, or that of the previous block. They then cost
    /// almost no bytes in a lossy file, and do not discolor their neighbors.
    /// </summary>
    public static void FillInvisible(Span<byte> rgba, int width)
    {
        var pixels = MemoryMarshal.Cast<byte, uint>(rgba);
        var fill = 0u;
        for (var top = 0; top < pixels.Length; top += Side * width)
        {
            var band = pixels[top..Math.Min(pixels.Length, top + (Side * width))];
            for (var left = 0; left < width; left += Side)
                fill = FillBlock(band[left..], Math.Min(Side, width - left), width, fill);
        }
    }

    private static uint FillBlock(Span<uint> block, int columns, int stride, uint fill)
    {
        uint red = 0, green = 0, blue = 0, count = 0;
        for (var row = 0; row < block.Length; row += stride)
        {
            foreach (var pixel in block.Slice(row, columns))
            {
                if (pixel < VisibleMin) continue;
                (red, green, blue) = (red + (byte)pixel, green + (byte)(pixel >> 8), blue + (byte)(pixel >> 16));
                count++;
            }
        }
        if (count > 0) fill = (red / count) | ((green / count) << 8) | ((blue / count) << 16);
        for (var row = 0; row < block.Length && count < Side * Side; row += stride)
        {
            foreach (ref var pixel in block.Slice(row, columns)) pixel = pixel < VisibleMin ? fill : pixel;
        }
        return fill;
    }
}
