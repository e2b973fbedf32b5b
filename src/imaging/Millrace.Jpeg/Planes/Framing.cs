using Millrace.Imaging.Transforms;

namespace Millrace.Jpeg.Planes;

/// <summary>
/// The geometric steps that follow an image's own orientation: crop, rotate, flip, scale, and crop again.
/// </summary>
/// <param name="Plan">The scaled and cropped dimensions.</param>
/// <param name="Place">The top-left corner of the result in the scaled image.</param>
/// <param name="Sampling">The chroma subsampling factor of the result in each direction: 1 or 2.</param>
public sealed record Framing(ScalePlan Plan, (int X, int Y) Place, int Sampling)
{
    /// <summary>The area of the oriented source image to use, or null for all of it.</summary>
    public PixelRectangle? Crop { get; init; }

    /// <summary>The clockwise rotation: 0, 90, 180 or 270 degrees.</summary>
    public int Rotate { get; init; }

    public Flip Flip { get; init; }

    /// <summary>Returns the smaller of the factors by which the width and the height are reduced.</summary>
    /// <param name="size">The size of the oriented source image.</param>
    public double GetReduction((int Width, int Height) size)
    {
        var (width, height) = Crop is { } crop ? (crop.Width, crop.Height) : size;
        if (Rotate % 180 != 0) (width, height) = (height, width);
        return Math.Min((double)width / Plan.ScaledWidth, (double)height / Plan.ScaledHeight);
    }
}
