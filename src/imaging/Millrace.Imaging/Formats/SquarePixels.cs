namespace Millrace.Imaging.Formats;

/// <summary>Calculates the displayed size of an image whose pixels are not square.</summary>
internal static class SquarePixels
{
    // No camera or scanner has pixels that are further from square.
    private const double AspectMax = 8;

    /// <summary>Returns the size with square pixels. As in browsers, one side grows.</summary>
    /// <param name="aspect">The width of a stored pixel divided by its height.</param>
    public static (long Width, long Height) GetSize(long width, long height, double aspect) => aspect switch
    {
        > 1 and <= AspectMax => ((long)Math.Round(width * aspect), height),
        < 1 and >= 1 / AspectMax => (width, (long)Math.Round(height / aspect)),
        _ => (width, height),
    };
}
