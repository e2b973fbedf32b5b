using Millrace.Imaging.Transforms;

namespace Millrace.Jpeg.Planes;

/// <summary>The scaling and cropping along one axis of a stored image.</summary>
/// <param name="From">The first stored pixel that is used.</param>
/// <param name="Length">The number of stored pixels that are used.</param>
/// <param name="IsReversed">Whether the result runs against the stored direction.</param>
internal readonly record struct ScaleAxis(int From, int Length, bool IsReversed)
{
    private const int FirstTransposedOrientation = 5;

    public double Ratio => (double)Length / Scaled;

    private int Scaled { get; init; }

    // The range of scaled pixels that the result contains.
    private (int Start, int Length) Kept { get; init; }

    /// <summary>Returns whether an Exif orientation swaps the width and the height.</summary>
    public static bool IsTransposed(int orientation) => orientation >= FirstTransposedOrientation;

    /// <summary>Returns the axes of a stored image, and whether the result swaps them.</summary>
    /// <param name="size">The stored size.</param>
    /// <param name="orientation">The Exif orientation, 1 to 8.</param>
    public static (ScaleAxis Across, ScaleAxis Down, bool IsTransposed) Create(
        (int Width, int Height) size, int orientation, Framing framing)
    {
        var (width, height) = IsTransposed(orientation) ? (size.Height, size.Width) : size;
        var (crop, plan) = (framing.Crop ?? new(0, 0, width, height), framing.Plan);
        var across = Locate(width, crop.X, crop.Width, orientation is 2 or 3 or 6 or 7);
        var down = Locate(height, crop.Y, crop.Height, orientation is 3 or 4 or 7 or 8);
        for (var angle = 0; angle < framing.Rotate; angle += 90) (across, down) = (down.Reverse(), across);
        if (framing.Flip is Flip.Horizontal or Flip.Both) across = across.Reverse();
        if (framing.Flip is Flip.Vertical or Flip.Both) down = down.Reverse();
        across = across with { Scaled = plan.ScaledWidth, Kept = (framing.Place.X, plan.CropWidth) };
        down = down with { Scaled = plan.ScaledHeight, Kept = (framing.Place.Y, plan.CropHeight) };
        return IsTransposed(orientation) != (framing.Rotate % 180 != 0) ? (down, across, true) : (across, down, false);
    }

    /// <summary>Returns whether a crop cuts through a block of the given length.</summary>
    /// <param name="stored">The length of the stored image.</param>
    public bool CutsBlock(int block, int stored) =>
        From % block != 0 || (From + Length < stored && (From + Length) % block != 0);

    /// <param name="side">The number of coefficients per block.</param>
    /// <param name="density">The number of decoded samples per source pixel.</param>
    /// <param name="sampling">The number of output pixels per output sample.</param>
    public FilterTaps Taps(int side, double density, int sampling)
    {
        sampling = Math.Min(sampling, Kept.Length);
        var origin = From + (IsReversed ? Length - (Kept.Start * Ratio) : Kept.Start * Ratio);
        var step = (IsReversed ? -sampling : sampling) * Ratio;
        var samples = (int)(From * density)..(int)Math.Ceiling((From + Length) * density);
        return new FilterTaps(samples, side, origin * density, step * density, (double)Kept.Length / sampling);
    }

    private static ScaleAxis Locate(int stored, int start, int length, bool isReversed) =>
        new(isReversed ? stored - start - length : start, length, isReversed);

    private ScaleAxis Reverse() => this with { IsReversed = !IsReversed };
}
