using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The counterpart of <see cref="Geometry"/> for vector images. A vector image has no resolution, so it is always
/// enlarged, and lengths are not rounded until they have been scaled.
/// </summary>
public static class VectorGeometry
{
    // Crops are calculated on an integer grid with up to this many cells along the longer side.
    private const double GridSideMax = 1e9;

    // Absorbs rounding errors, so that a position such as 2.9999 is not rounded down to 2.
    private const double Tolerance = 0.01;

    /// <summary>Returns the transform that determines the output size for a source in the given format.</summary>
    public static Transform ForSource(this Transform transform, ImageFormat source) =>
        source.IsVector() ? transform with { Enlarge = true } : transform;

    /// <summary>Applies <see cref="Transform.Crop"/> to an area. Smart gravity is treated as the center.</summary>
    /// <returns>Null if the crop is entirely outside the area.</returns>
    public static VectorArea? Crop(Transform t, VectorArea area)
    {
        if (t.Crop is not { } crop) return area;
        var cells = Math.Pow(10, Math.Floor(Math.Log10(GridSideMax / Math.Max(area.Width, area.Height))));
        var gravity = t.CropGravity ?? t.Gravity;
        var onGrid = t with
        {
            Crop = new Crop(
                crop.X is { } x ? ToGrid(x, cells) : null, crop.Y is { } y ? ToGrid(y, cells) : null,
                ToGrid(crop.Width, cells), ToGrid(crop.Height, cells)),
            CropGravity = gravity with
            {
                OffsetX = ToGrid(gravity.OffsetX, cells),
                OffsetY = ToGrid(gravity.OffsetY, cells),
            },
        };
        var (width, height) = (Round(area.Width * cells), Round(area.Height * cells));
        return Geometry.GetCropRegion(onGrid, width, height) is { } region
            ? new VectorArea(
                area.X + (region.X / cells), area.Y + (region.Y / cells),
                Math.Max(1, region.Width) / cells, Math.Max(1, region.Height) / cells)
            : null;
    }

    /// <summary>Calculates how an area is resized, and the scale factors along its axes before rotation.</summary>
    public static (ScalePlan Plan, double X, double Y) PlanScale(Transform t, VectorArea area)
    {
        var (width, height) = t.Turn(area.Width, area.Height);
        var tilted = t.GetTiltedSize(width, height);
        var (plan, factors) = ScaleFactors.CreatePlan(t with { Enlarge = true }, tilted.Width, tilted.Height);
        var scale = Rotation.GetScale(t, plan, width, height);
        var (x, y) = t.Tilt == 0 ? t.Turn(factors.X, factors.Y) : (scale, scale);
        return (plan, x, y);
    }

    /// <summary>
    /// Returns the window that shows an area at the given scale. The window starts on a whole pixel of the scaled
    /// image, so that lines which the author aligned with the pixel grid stay sharp.
    /// </summary>
    /// <param name="whole">The bounds of the image.</param>
    public static VectorWindow GetWindow(VectorArea whole, VectorArea area, double scaleX, double scaleY)
    {
        var (fullWidth, x, width) = GetRange(whole.Width, area.X, area.Width, scaleX);
        var (fullHeight, y, height) = GetRange(whole.Height, area.Y, area.Height, scaleY);
        return new VectorWindow(fullWidth, fullHeight, new PixelRectangle(x, y, width, height));
    }

    private static (int Full, int Start, int Length) GetRange(double side, double start, double length, double scale)
    {
        var scaled = Round(length * scale);
        var full = Math.Max(scaled, Round(side * scale));
        return (full, (int)Math.Clamp(Math.Floor((start * full / side) + Tolerance), 0, full - scaled), scaled);
    }

    private static int Round(double length) => ScaleFactors.RoundDimension(length);

    private static Extent ToGrid(Extent extent, double cells) => extent.IsShare
        ? extent
        : new Extent((int)Math.Clamp(Math.Round(extent.Value * cells), -GridSideMax, GridSideMax));
}
