namespace Millrace.Imaging.Transforms;

/// <summary>
/// The dimensions of an image after scaling, cropping to the target size and extending the canvas. All values are at
/// least 1.
/// </summary>
/// <param name="ScaledWidth">The width after scaling.</param>
/// <param name="ScaledHeight">The height after scaling.</param>
/// <param name="CropWidth">The width after cropping; at most <paramref name="ScaledWidth"/>.</param>
/// <param name="CropHeight">The height after cropping; at most <paramref name="ScaledHeight"/>.</param>
/// <param name="CanvasWidth">The canvas width before padding; at least <paramref name="CropWidth"/>.</param>
/// <param name="CanvasHeight">The canvas height before padding; at least <paramref name="CropHeight"/>.</param>
public sealed record ScalePlan(
    int ScaledWidth, int ScaledHeight, int CropWidth, int CropHeight, int CanvasWidth, int CanvasHeight)
{
    /// <summary>The padding around the canvas, in output pixels.</summary>
    public Padding Padding { get; init; }

    /// <summary>The multiplier that converts gravity offsets to output pixels.</summary>
    public double Density { get; init; } = 1;
}
