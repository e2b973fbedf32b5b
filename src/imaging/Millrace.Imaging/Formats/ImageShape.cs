namespace Millrace.Imaging.Formats;

/// <summary>The dimensions that the decoder produces, and the Exif orientation that remains to be applied.</summary>
/// <param name="Width">The width, after any cropping and rotation that a HEIC, AVIF or JPEG XL file declares.</param>
/// <param name="Orientation">The Exif orientation, from 1 (upright) to 8.</param>
public readonly record struct ImageShape(int Width, int Height, int Orientation = ImageShape.Upright)
{
    public const int Upright = 1;

    /// <summary>The orientations from this value to 8 swap the width and height.</summary>
    internal const int FirstTransposed = 5;

    /// <summary>Returns the dimensions after the Exif orientation is applied.</summary>
    public (int Width, int Height) GetUprightSize() =>
        Orientation >= FirstTransposed ? (Height, Width) : (Width, Height);
}
