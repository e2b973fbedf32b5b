namespace Millrace.Imaging.Transforms;

/// <summary>The pixels to render from a vector image.</summary>
/// <param name="FullWidth">The width to which the whole image is scaled.</param>
/// <param name="FullHeight">The height to which the whole image is scaled.</param>
/// <param name="Region">The part of the scaled image to render.</param>
public readonly record struct VectorWindow(int FullWidth, int FullHeight, PixelRectangle Region)
{
    /// <summary>Creates a window that shows the whole image at the given size.</summary>
    public static VectorWindow Whole(int width, int height) => new(width, height, new(0, 0, width, height));

    /// <summary>Returns a window that is larger by a margin on every side, as far as the image extends.</summary>
    public VectorWindow Inflate(int margin)
    {
        var (left, top) = (Math.Max(0, Region.X - margin), Math.Max(0, Region.Y - margin));
        var right = (int)Math.Min(FullWidth, (long)Region.X + Region.Width + margin);
        var bottom = (int)Math.Min(FullHeight, (long)Region.Y + Region.Height + margin);
        return this with { Region = new(left, top, right - left, bottom - top) };
    }
}
