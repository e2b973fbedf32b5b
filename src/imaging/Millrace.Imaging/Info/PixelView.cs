namespace Millrace.Imaging.Info;

/// <summary>Pixels in memory, of which colours and hashes are made: red, green, blue and alpha, a byte each.</summary>
/// <param name="bytes">Four for each pixel, row by row.</param>
/// <param name="width">At least 1.</param>
/// <param name="height">At least 1.</param>
public readonly ref struct PixelView(ReadOnlySpan<byte> bytes, int width, int height)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>Pixels across.</summary>
    public int Width { get; } = width;

    /// <summary>Pixels down.</summary>
    public int Height { get; } = height;

    /// <summary>All of them.</summary>
    public int Count => Width * Height;

    /// <summary>One, counted row by row.</summary>
    public InfoColor this[int index] =>
        new(_bytes[4 * index], _bytes[4 * index + 1], _bytes[4 * index + 2], _bytes[4 * index + 3]);

    /// <summary>The average colour, each pixel as much as it is opaque; null: none counts.</summary>
    /// <param name="isOpaqueOnly">Whether pixels that are wholly transparent have no part in its alpha.</param>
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
            : new(Rounded(red, alpha), Rounded(green, alpha), Rounded(blue, alpha), Rounded(alpha, count));
    }

    private static byte Rounded(long sum, long count) => (byte)((sum + count / 2) / count);
}
