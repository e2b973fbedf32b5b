namespace Millrace.Imaging.Transforms;

/// <summary>
/// Calculates the pixel sizes and positions for a <see cref="Transform"/>. Sizes are rounded half away from zero, are
/// at least 1, and saturate at <see cref="int.MaxValue"/>. Positions are rounded as <see cref="Centering"/> describes.
/// All input dimensions must be at least 1.
/// </summary>
public static class Geometry
{
    /// <summary>
    /// The value that represents 100% in <see cref="Extent.Value"/> and <see cref="Gravity"/> coordinates.
    /// </summary>
    public const int FullScale = 10_000;

    /// <summary>
    /// Returns the area that <see cref="Transform.Crop"/> keeps from an oriented and trimmed image, clipped to the
    /// image. A detected gravity is treated as the center.
    /// </summary>
    /// <returns>The whole image if there is no crop, or null if the crop area is entirely outside the image.</returns>
    public static PixelRectangle? GetCropRegion(Transform t, int width, int height)
    {
        if (t.Crop is not { } crop) return new PixelRectangle(0, 0, width, height);
        var cropWidth = ResolveLength(crop.Width, width);
        var cropHeight = ResolveLength(crop.Height, height);
        if (crop.X is { } left && crop.Y is { } top)
        {
            var (x, y) = (ResolveCropOffset(left, width), ResolveCropOffset(top, height));
            if (x >= width || y >= height) return null;
            return new PixelRectangle(x, y, Math.Min(cropWidth, width - x), Math.Min(cropHeight, height - y));
        }
        (cropWidth, cropHeight) = (Math.Min(cropWidth, width), Math.Min(cropHeight, height));
        if (t.CropRatio is { } ratio)
            (cropWidth, cropHeight) = AdjustToRatio(ratio, cropWidth, cropHeight, width, height);
        var place = GetPosition(t.CropGravity ?? t.Gravity, width, height, cropWidth, cropHeight, 1, t.Centering);
        return new PixelRectangle(place.X, place.Y, cropWidth, cropHeight);
    }

    /// <summary>Calculates how a cropped and rotated image is resized to the target size.</summary>
    /// <remarks>
    /// Without enlarge, no dimension grows: inside and contain keep the source size, while cover and fill use the
    /// smaller of the target and the source on each axis. With only one target dimension, cover and fill behave like
    /// inside. Contain produces exactly the target size, and so does extend if both dimensions are set.
    /// </remarks>
    public static ScalePlan PlanScale(Transform t, int width, int height)
    {
        if (ScaleFactors.AreRequired(t)) return ScaleFactors.CreatePlan(t, width, height).Plan;
        var (scaledWidth, scaledHeight) = GetScaledSize(t, width, height);
        var cover = t is { Fit: Fit.Cover, Width: not null, Height: not null };
        var cropWidth = cover ? Math.Min(scaledWidth, t.Width!.Value) : scaledWidth;
        var cropHeight = cover ? Math.Min(scaledHeight, t.Height!.Value) : scaledHeight;
        var extends = t.Extend || t.Fit == Fit.Contain;
        var canvasWidth = extends ? Math.Max(cropWidth, t.Width ?? 1) : cropWidth;
        var canvasHeight = extends ? Math.Max(cropHeight, t.Height ?? 1) : cropHeight;
        return new ScalePlan(scaledWidth, scaledHeight, cropWidth, cropHeight, canvasWidth, canvasHeight)
        {
            Padding = t.Padding,
        };
    }

    /// <summary>
    /// Returns the top-left position of an inner rectangle within an outer one, such as a crop area in an image or an
    /// image on a canvas. A compass point aligns the edges. A focus point is centered in the inner rectangle as far as
    /// the bounds allow. A detected gravity is treated as the center.
    /// </summary>
    /// <param name="density">The multiplier for gravity offsets that are given in pixels.</param>
    /// <returns>Coordinates from 0 to the difference in size, or 0 if the inner rectangle is larger.</returns>
    public static (int X, int Y) GetPosition(
        Gravity gravity, int outerWidth, int outerHeight, int innerWidth, int innerHeight, double density = 1,
        Centering centering = Centering.Exact)
    {
        return (GetCoordinate(gravity.X, gravity.OffsetX, outerWidth, innerWidth),
            GetCoordinate(gravity.Y, gravity.OffsetY, outerHeight, innerHeight));

        // A positive offset moves away from the anchored edge.
        int GetCoordinate(int point, Extent offset, int outer, int inner)
        {
            var place = GetAnchoredStart(point, gravity.Focus, outer, inner, centering);
            var shift = ResolveGravityOffset(offset, outer, density);
            return (int)Math.Clamp(point == FullScale ? place - shift : place + shift, 0, Math.Max(0, outer - inner));
        }
    }

    /// <summary>
    /// Returns the pixel count and dimensions of one output frame, including padding, for an oriented image of the
    /// given size. Returns zeros if the crop area is outside the image. Trimming is ignored, because its effect is
    /// known only after decoding.
    /// </summary>
    public static (long Pixels, int Width, int Height) GetResultSize(Transform t, int width, int height)
    {
        if (GetCropRegion(t, width, height) is not { } region) return (0, 0, 0);
        var plan = DecodeSize.PlanUpright(t, region.Width, region.Height).Plan;
        var resultWidth = Saturate((long)plan.CanvasWidth + plan.Padding.Left + plan.Padding.Right);
        var resultHeight = Saturate((long)plan.CanvasHeight + plan.Padding.Top + plan.Padding.Bottom);
        return ((long)resultWidth * resultHeight, resultWidth, resultHeight);
    }

    /// <summary>
    /// Returns the position and scaled size of a watermark, preserving its aspect ratio. The watermark stays within the
    /// output and outside the margin at the anchored edges. The margin is limited so that at least one pixel remains.
    /// </summary>
    /// <param name="width">The output width, including padding.</param>
    /// <param name="height">The output height, including padding.</param>
    /// <param name="markWidth">The original width of the watermark image.</param>
    /// <param name="markHeight">The original height of the watermark image.</param>
    public static PixelRectangle GetWatermarkRegion(
        Watermark mark, int width, int height, int markWidth, int markHeight)
    {
        var (left, roomWidth) = GetAvailableRange(mark.Gravity.X, mark, width);
        var (top, roomHeight) = GetAvailableRange(mark.Gravity.Y, mark, height);
        var boxWidth = mark.ScalePercent > 0 ? Math.Max(1, ScaleLength(width, mark.ScalePercent, 100)) : markWidth;
        var fitting = new Transform
        {
            Width = Math.Min(boxWidth, roomWidth),
            Height = roomHeight,
            Enlarge = mark.ScalePercent > 0,
        };
        var (scaledWidth, scaledHeight) = GetScaledSize(fitting, markWidth, markHeight);
        var (x, y) = GetPosition(mark.Gravity, roomWidth, roomHeight, scaledWidth, scaledHeight);
        return new PixelRectangle(left + x, top + y, scaledWidth, scaledHeight);
    }

    private static (int Width, int Height) GetScaledSize(Transform t, int width, int height) =>
        (t.Width, t.Height) switch
        {
            (null, null) => (width, height),
            ({ } boxWidth, null) => ScaleToWidth(t, boxWidth, width, height),
            (null, { } boxHeight) => ScaleToHeight(t, boxHeight, width, height),
            ({ } boxWidth, { } boxHeight) when t.Fit == Fit.Fill =>
                t.Enlarge ? (boxWidth, boxHeight) : (Math.Min(boxWidth, width), Math.Min(boxHeight, height)),
            ({ } boxWidth, { } boxHeight) =>
                // Inside uses the smaller of the two scale factors, and cover uses the larger.
                (long)boxWidth * height <= (long)boxHeight * width == (t.Fit != Fit.Cover)
                    ? ScaleToWidth(t, boxWidth, width, height)
                    : ScaleToHeight(t, boxHeight, width, height),
        };

    private static (int Width, int Height) ScaleToWidth(Transform t, int boxWidth, int width, int height) =>
        boxWidth > width && !t.Enlarge ? (width, height) : (boxWidth, ScaleLength(height, boxWidth, width));

    private static (int Width, int Height) ScaleToHeight(Transform t, int boxHeight, int width, int height) =>
        boxHeight > height && !t.Enlarge ? (width, height) : (ScaleLength(width, boxHeight, height), boxHeight);

    private static (int Width, int Height) AdjustToRatio(
        CropRatio ratio, int width, int height, int widthMax, int heightMax)
    {
        var target = (double)ratio.Value;
        if (ratio.Grows)
        {
            // Expand the area to the aspect ratio, then clip it to the image.
            (width, height) =
                (Math.Max(width, RoundDimension(height * target)), Math.Max(height, RoundDimension(width / target)));
            (width, height) = (Math.Min(width, widthMax), Math.Min(height, heightMax));
        }
        return (Math.Min(width, RoundDimension(height * target)), Math.Min(height, RoundDimension(width / target)));
    }

    private static int RoundDimension(double length) =>
        (int)Math.Clamp(Math.Round(length, MidpointRounding.AwayFromZero), 1, int.MaxValue);

    private static int ResolveLength(Extent extent, int side) =>
        extent.IsShare ? ScaleLength(side, extent.Value, FullScale) : extent.Value;

    // Round down, so that an offset below 100% is always inside the image.
    private static int ResolveCropOffset(Extent extent, int side) => !extent.IsShare ? extent.Value
        : extent.Value >= FullScale ? side
        : (int)((long)side * extent.Value / FullScale);

    private static int ResolveGravityOffset(Extent offset, int outer, double density) => (int)Math.Round(
        offset.IsShare ? (double)outer * offset.Value / FullScale : offset.Value * density);

    private static long GetAnchoredStart(int point, bool focus, int outer, int inner, Centering centering) =>
        (centering, focus, point) switch
        {
            (Centering.Imgproxy, true, _) => ImgproxyCentering.Focus(point, outer, inner),
            (Centering.Imgproxy, false, FullScale / 2) => ImgproxyCentering.Center(outer, inner),
            (_, true, _) => ((2L * outer * point) - ((long)inner * FullScale)) / (2L * FullScale),
            _ => Math.Max(0L, (long)outer - inner) * point / FullScale,
        };

    // The margin applies only to an edge that the watermark is aligned with. It does not apply to a centered watermark
    // or to a focus point.
    private static (int Start, int Length) GetAvailableRange(int point, Watermark mark, int side)
    {
        var named = !mark.Gravity.Focus && point is 0 or FullScale;
        var margin = named ? Math.Min(mark.Margin, side - 1) : 0;
        return (point == 0 ? margin : 0, side - margin);
    }

    private static int ScaleLength(int side, int numerator, int denominator) =>
        Math.Max(1, Saturate(((2L * side * numerator) + denominator) / (2L * denominator)));

    private static int Saturate(long value) => (int)Math.Min(value, int.MaxValue);
}
