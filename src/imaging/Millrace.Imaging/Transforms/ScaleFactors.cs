using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The scale factors for transforms that depend on more than the target size: zoom, density, size limits or the
/// advanced fit modes. Without enlarge, both factors and the density are reduced so that the image does not grow.
/// </summary>
/// <param name="X">The horizontal factor, including density.</param>
/// <param name="Y">The vertical factor, including density.</param>
/// <param name="Density">The effective device pixel ratio, limited by the source resolution.</param>
internal readonly record struct ScaleFactors(double X, double Y, double Density)
{
    /// <summary>
    /// Returns whether the transform needs floating-point scale factors. Otherwise, <see cref="Geometry"/> uses integer
    /// arithmetic.
    /// </summary>
    public static bool AreRequired(Transform t) => t.Fit > Fit.Fill || t.ExtendRatio || t.Density != 1
        || GetSideLimit(t) is not null || t.Zoom is not null || t.MinWidth is not null || t.MinHeight is not null;

    // The dimensions are those of the image after cropping and rotation.
    private static ScaleFactors Compute(Transform t, double width, double height)
    {
        var (x, y) = GetFitFactors(t, width, height);
        if (t.Zoom is { } zoom) (x, y) = (x * (double)zoom.X, y * (double)zoom.Y);
        var density = (double)t.Density;
        if (!t.Enlarge)
        {
            var excess = Math.Max(1, Math.Max(x, y));
            (x, y) = (x / excess, y / excess);
            // An image that is already too small for the target size does not shrink further for a density below 1.
            // An extended canvas is exempt, so that the image covers the same part of it at every density.
            if (!t.Extend && t.Fit != Fit.Contain) density *= excess;
            density = Math.Min(density, 1 / Math.Max(x, y));
        }
        // The minimum width and height apply even without enlarge, and they scale the image proportionally.
        var growth = Math.Max(1, (t.MinWidth ?? 0) / (x * width));
        growth = Math.Max(growth, (t.MinHeight ?? 0) / (y * height));
        return new ScaleFactors(x * growth * density, y * growth * density, density);
    }

    /// <summary>Calculates the image sizes for the steps from scaling through padding.</summary>
    public static (ScalePlan Plan, ScaleFactors Factors) CreatePlan(Transform t, double width, double height)
    {
        var factors = Compute(t, width, height);
        var plan = factors.ComputeSizes(t, width, height);
        var longest = Math.Max(
            (long)plan.CanvasWidth + plan.Padding.Left + plan.Padding.Right,
            (long)plan.CanvasHeight + plan.Padding.Top + plan.Padding.Bottom);
        if (GetSideLimit(t) is not { } limit || longest <= limit) return (plan, factors);
        var down = (double)limit / longest;
        var limited = new ScaleFactors(factors.X * down, factors.Y * down, factors.Density * down);
        return (limited.ComputeSizes(t, width, height), limited);
    }

    // An icon that would exceed the limit of its format is scaled down instead of rejected.
    private static int? GetSideLimit(Transform t) =>
        t.Format == ImageFormat.Ico ? Math.Min(t.SideLimit ?? int.MaxValue, ImageFormat.Ico.SideMax()) : t.SideLimit;

    // Round to four decimal places first, so that a value such as 2.5 that was computed as 2.4999999 is rounded up.
    public static int RoundDimension(double length) =>
        (int)Math.Clamp(Math.Round(Math.Round(length, 4), MidpointRounding.AwayFromZero), 1, int.MaxValue);

    private ScalePlan ComputeSizes(Transform t, double width, double height)
    {
        var (scaledWidth, scaledHeight) = (RoundDimension(width * X), RoundDimension(height * Y));
        var boxWidth = ScaleTarget(t.Width, t.Zoom?.X);
        var boxHeight = ScaleTarget(t.Height, t.Zoom?.Y);
        var (cropWidth, cropHeight) = t.Fit == Fit.CoverDown
            ? GetInscribedSize(scaledWidth, scaledHeight, boxWidth!.Value, boxHeight!.Value)
            : (Math.Min(scaledWidth, boxWidth ?? int.MaxValue), Math.Min(scaledHeight, boxHeight ?? int.MaxValue));
        if (t.Fit == Fit.Outside) (cropWidth, cropHeight) = (scaledWidth, scaledHeight);
        var (canvasWidth, canvasHeight) = GetCanvasSize(t, cropWidth, cropHeight, boxWidth, boxHeight);
        return new ScalePlan(scaledWidth, scaledHeight, cropWidth, cropHeight, canvasWidth, canvasHeight)
        {
            Density = Density,
            Padding = ScalePadding(
                t.Padding, t.Centering == Centering.Imgproxy ? MidpointRounding.ToEven : MidpointRounding.AwayFromZero),
        };
    }

    private static (int Width, int Height) GetCanvasSize(
        Transform t, int width, int height, int? boxWidth, int? boxHeight)
    {
        if (t.Extend || t.Fit == Fit.Contain) return (Math.Max(width, boxWidth ?? 1), Math.Max(height, boxHeight ?? 1));
        return t.ExtendRatio ? GetEnclosingSize(width, height, boxWidth!.Value, boxHeight!.Value) : (width, height);
    }

    private static (double X, double Y) GetFitFactors(Transform t, double width, double height)
    {
        var x = (t.Width ?? width) / width;
        var y = (t.Height ?? height) / height;
        return t switch
        {
            { Fit: Fit.Stretch } => (x, y),
            { Width: null } => (y, y),
            { Height: null } => (x, x),
            { Fit: Fit.Fill, Enlarge: false } => (Math.Min(1, x), Math.Min(1, y)),
            { Fit: Fit.Fill } => (x, y),
            _ when UsesCover(t, width, height) => (Math.Max(x, y), Math.Max(x, y)),
            _ => (Math.Min(x, y), Math.Min(x, y)),
        };
    }

    private static bool UsesCover(Transform t, double width, double height)
    {
        if (t.Fit != Fit.Auto) return t.Fit is Fit.Cover or Fit.CoverDown or Fit.Outside;
        var isSourceLandscape = width >= height;
        var isTargetLandscape = t.Width >= t.Height;
        return isSourceLandscape == isTargetLandscape;
    }

    // Returns the largest area with the target aspect ratio that fits within both the image and the target size.
    private static (int Width, int Height) GetInscribedSize(int width, int height, int boxWidth, int boxHeight)
    {
        var excess = Math.Max(1, Math.Max((double)boxWidth / width, (double)boxHeight / height));
        return (Math.Min(width, RoundDimension(boxWidth / excess)),
            Math.Min(height, RoundDimension(boxHeight / excess)));
    }

    // Returns the smallest canvas with the target aspect ratio that contains the image.
    private static (int Width, int Height) GetEnclosingSize(int width, int height, int boxWidth, int boxHeight)
    {
        var scale = Math.Max((double)width / boxWidth, (double)height / boxHeight);
        return (Math.Max(width, RoundDimension(boxWidth * scale)), Math.Max(height, RoundDimension(boxHeight * scale)));
    }

    private int? ScaleTarget(int? side, decimal? zoom) =>
        side is { } length ? RoundDimension(length * Density * (double)(zoom ?? 1)) : null;

    private Padding ScalePadding(Padding p, MidpointRounding mode) => new(
        ScaleBorder(p.Top, mode), ScaleBorder(p.Right, mode), ScaleBorder(p.Bottom, mode), ScaleBorder(p.Left, mode));

    private int ScaleBorder(int length, MidpointRounding mode) => (int)Math.Round(length * Density, mode);
}
