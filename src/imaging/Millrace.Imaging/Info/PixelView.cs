namespace Millrace.Imaging.Info;

/// <summary>A read-only view of 8-bit RGBA pixels, used to compute colors and hashes.</summary>
/// <param name="bytes">Four bytes per pixel, in row-major order.</param>
/// <param name="width">The width in pixels, at least 1.</param>
/// <param name="height">The height in pixels, at least 1.</param>
public readonly ref struct PixelView(ReadOnlySpan<byte> bytes, int width, int height)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    public int Width { get; } = width;

    public int Height { get; } = height;

    /// <summary>The total number of pixels.</summary>
    public int Count => Width * Height;

    /// <summary>Gets the pixel at a row-major index.</summary>
    public InfoColor this[int index] =>
        new(_bytes[4 * index], _bytes[4 * index + 1], _bytes[4 * index + 2], _bytes[4 * index + 3]);

    /// <summary>Returns the alpha-weighted average color, or null if all pixels are excluded.</summary>
    /// <param name="isOpaqueOnly">Whether to exclude fully transparent pixels from the average alpha.</param>
    public InfoColor? Average(bool isOpaqueOnly)
    {
        var (red, green, blue, alpha, count) = (0L, 0L, 0L, 0L, 0L);
        for (var i = 0; i < Count; i++)
        {
            var pixel = this[i];
            if (pixel.A == 0 && isOpaqueOnly) continue;
            (red, green, blue) = (red + pixel.R * pixel.A, green + pixel.G * pixel.A, blue + pixel.B * pixel.A);
            (alpha, count) = (alpha + pixel.A, count + 1);
        }
        if (count == 0) return null;
        return alpha == 0
            ? default(InfoColor)
            : new(DivideRounded(red, alpha), DivideRounded(green, alpha), DivideRounded(blue, alpha),
                DivideRounded(alpha, count));
    }

    private static byte DivideRounded(long sum, long count) => (byte)((sum + count / 2) / count);
}
