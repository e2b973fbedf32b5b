using Millrace.Imaging.Transforms;

namespace Millrace.Jpeg.Planes;

/// <summary>The scaling and cropping along one axis of a stored image, before its orientation is applied.</summary>
internal readonly record struct ScaleAxis(int Length, int Scaled, int Start, int Kept, bool IsReversed)
{
    private const int FirstTransposedOrientation = 5;

    public double Ratio => (double)Length / Scaled;

    /// <summary>Returns whether an Exif orientation swaps the width and the height.</summary>
    public static bool IsTransposed(int orientation) => orientation >= FirstTransposedOrientation;

    /// <summary>Returns the horizontal and the vertical axis of a stored image.</summary>
    /// <param name="size">The stored size.</param>
    /// <param name="orientation">The Exif orientation, 1 to 8.</param>
    /// <param name="plan">The scaled and cropped dimensions, after orientation is applied.</param>
    /// <param name="place">The top-left corner of the crop in the scaled image.</param>
    public static (ScaleAxis Across, ScaleAxis Down) Create(
        (int Width, int Height) size, int orientation, ScalePlan plan, (int X, int Y) place)
    {
        var (width, height) = IsTransposed(orientation) ? (size.Height, size.Width) : size;
        var across = new ScaleAxis(width, plan.ScaledWidth, place.X, plan.CropWidth, orientation is 2 or 3 or 6 or 7);
        var down = new ScaleAxis(height, plan.ScaledHeight, place.Y, plan.CropHeight, orientation is 3 or 4 or 7 or 8);
        return IsTransposed(orientation) ? (down, across) : (across, down);
    }

    /// <param name="side">The number of coefficients per block.</param>
    /// <param name="density">The number of decoded samples per source pixel.</param>
    /// <param name="sampling">The number of output pixels per output sample.</param>
    public FilterTaps Taps(int side, double density, int sampling)
    {
        var origin = IsReversed ? Length - (Start * Ratio) : Start * Ratio;
        var step = (IsReversed ? -sampling : sampling) * Ratio;
        var samples = (int)Math.Ceiling(Length * density);
        return new FilterTaps(samples, side, origin * density, step * density, (Kept + sampling - 1) / sampling);
    }
}
