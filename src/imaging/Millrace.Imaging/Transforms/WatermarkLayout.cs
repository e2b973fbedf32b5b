namespace Millrace.Imaging.Transforms;

/// <summary>
/// Calculates the layout of watermarks that have an explicit size. Such watermarks can extend beyond the output.
/// </summary>
public static class WatermarkLayout
{
    /// <summary>Returns the scaled size of a watermark, preserving its aspect ratio.</summary>
    /// <param name="width">The output width, including padding.</param>
    /// <param name="height">The output height, including padding.</param>
    /// <param name="markWidth">The original width of the watermark.</param>
    /// <param name="markHeight">The original height of the watermark.</param>
    public static (int Width, int Height) GetScaledSize(
        WatermarkSize size, int width, int height, int markWidth, int markHeight)
    {
        var box = new Transform
        {
            Width = ToTargetDimension(size.Width, width),
            Height = ToTargetDimension(size.Height, height),
            Enlarge = true,
        };
        var plan = Geometry.PlanScale(box, markWidth, markHeight);
        return (plan.ScaledWidth, plan.ScaledHeight);
    }

    /// <summary>
    /// Returns the top-left position of the watermark on the output. At least one pixel of the watermark is always
    /// visible.
    /// </summary>
    /// <param name="result">The output size.</param>
    /// <param name="mark">The scaled watermark size.</param>
    /// <param name="density">The multiplier for gravity offsets that are given in pixels.</param>
    public static (int X, int Y) GetPosition(
        Gravity gravity, (int Width, int Height) result, (int Width, int Height) mark, double density,
        Centering centering = Centering.Exact)
    {
        var shiftX = ToPixels(gravity.OffsetX, result.Width, density);
        var shiftY = ToPixels(gravity.OffsetY, result.Height, density);
        return (GetCoordinate(gravity.X, gravity.Focus, shiftX, result.Width, mark.Width, centering),
            GetCoordinate(gravity.Y, gravity.Focus, shiftY, result.Height, mark.Height, centering));
    }

    /// <summary>
    /// Returns the bounding box of the part of a watermark that lies on the output, in the coordinates of the scaled
    /// watermark before its rotation. For a rotated watermark, the result is accurate to a few pixels.
    /// </summary>
    /// <param name="result">The output size.</param>
    /// <param name="mark">The scaled watermark size.</param>
    public static PixelRectangle GetVisibleRegion(
        Watermark watermark, (int Width, int Height) result, (int Width, int Height) mark, double density)
    {
        var (sin, cos) = double.SinCosPi(watermark.Rotate / 180.0);
        (double Width, double Height) Turn((int Width, int Height) size) => (
            (size.Width * Math.Abs(cos)) + (size.Height * Math.Abs(sin)),
            (size.Width * Math.Abs(sin)) + (size.Height * Math.Abs(cos)));
        var (turned, seen) = (Turn(mark), Turn(result));
        var (x, y) = GetPosition(watermark.Gravity, result, ((int)turned.Width, (int)turned.Height), density);
        // The offset from the center of the watermark to the center of the output.
        var (dx, dy) = (((result.Width - turned.Width) / 2) - x, ((result.Height - turned.Height) / 2) - y);
        var (left, width) = Clip((dx * cos) + (dy * sin), seen.Width, mark.Width);
        var (top, height) = Clip((dy * cos) - (dx * sin), seen.Height, mark.Height);
        return new PixelRectangle(left, top, width, height);
    }

    /// <summary>
    /// Returns the number of copies and the distance between their starts, for a watermark that repeats along a side.
    /// As in thumbor, whole copies share the remaining space, and a second copy that does not fit is cut off.
    /// </summary>
    public static (int Count, int Step) GetRepetition(int side, int mark)
    {
        const int Gap = 10;
        var count = side / mark;
        return count < 2 ? (2, mark + Gap) : (count, mark + (side % mark / (count - 1)));
    }

    /// <summary>Converts an extent to output pixels.</summary>
    public static int ToPixels(Extent extent, int side, double density) => (int)Math.Round(
        extent.IsShare ? (double)side * extent.Value / Geometry.FullScale : extent.Value * density);

    // Clips a range, whose center is offset from the center of a side, to that side.
    private static (int Start, int Length) Clip(double offset, double length, int side)
    {
        var start = ((side - length) / 2) + offset;
        var first = (int)Math.Clamp(Math.Floor(start), 0, side - 1);
        return (first, (int)Math.Clamp(Math.Ceiling(start + length), first + 1, side) - first);
    }

    private static int? ToTargetDimension(Extent extent, int side) =>
        extent.Value == 0 ? null : Math.Max(1, ToPixels(extent, side, 1));

    private static int GetCoordinate(int point, bool focus, int shift, int outer, int inner, Centering centering)
    {
        var place = (focus, point) switch
        {
            (true, _) when centering == Centering.Imgproxy => ImgproxyCentering.Focus(point, outer, inner),
            (true, _) => ((long)outer * point / Geometry.FullScale) - (inner / 2),
            (_, 0) => shift,
            (_, Geometry.FullScale) => (long)outer - inner - shift,
            _ when centering == Centering.Imgproxy => ImgproxyCentering.Center(outer, inner) + shift,
            _ => (((long)outer - inner + 1) / 2) + shift,
        };
        return (int)Math.Clamp(place, 1L - inner, outer - 1L);
    }
}
