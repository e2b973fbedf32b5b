namespace Millrace.Imaging.Transforms;

/// <summary>The arithmetic of watermarks that have a size of their own: they may reach past the result.</summary>
public static class WatermarkPlace
{
    /// <summary>The sides that one is scaled to, its proportions kept.</summary>
    /// <param name="size">What was asked for.</param>
    /// <param name="width">Width of the result, padding included.</param>
    /// <param name="height">Height of the result, padding included.</param>
    /// <param name="markWidth">Width of the watermark as it is.</param>
    /// <param name="markHeight">Height of the watermark as it is.</param>
    public static (int Width, int Height) Sides(MarkSize size, int width, int height, int markWidth, int markHeight)
    {
        var box = new Transform
        {
            Width = Side(size.Width, width),
            Height = Side(size.Height, height),
            Enlarge = true,
        };
        var plan = Geometry.Scale(box, markWidth, markHeight);
        return (plan.ScaledWidth, plan.ScaledHeight);
    }

    /// <summary>Its top left on the result; a pixel of it is always seen.</summary>
    /// <param name="gravity">By what it is placed.</param>
    /// <param name="result">Sides of the result.</param>
    /// <param name="mark">Sides of the watermark.</param>
    /// <param name="density">Pixels here in a pixel of gravity's offsets.</param>
    public static (int X, int Y) Of(
        Gravity gravity, (int Width, int Height) result, (int Width, int Height) mark, double density)
    {
        var shiftX = Length(gravity.OffsetX, result.Width, density);
        var shiftY = Length(gravity.OffsetY, result.Height, density);
        return (Place(gravity.X, gravity.Focus, shiftX, result.Width, mark.Width),
            Place(gravity.Y, gravity.Focus, shiftY, result.Height, mark.Height));
    }

    /// <summary>A length in pixels here.</summary>
    public static int Length(Extent extent, int side, double density) => (int)Math.Round(
        extent.IsShare ? (double)side * extent.Value / Geometry.Whole : extent.Value * density);

    private static int? Side(Extent extent, int side) =>
        extent.Value == 0 ? null : Math.Max(1, Length(extent, side, 1));

    private static int Place(int point, bool focus, int shift, int outer, int inner)
    {
        var place = (focus, point) switch
        {
            (true, _) => ((long)outer * point / Geometry.Whole) - (inner / 2),
            (_, 0) => shift,
            (_, Geometry.Whole) => (long)outer - inner - shift,
            _ => (((long)outer - inner + 1) / 2) + shift,
        };
        return (int)Math.Clamp(place, 1L - inner, outer - 1L);
    }
}
