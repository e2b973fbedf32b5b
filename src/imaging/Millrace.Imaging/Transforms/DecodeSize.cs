using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Calculates the shrink-on-load factor for an image that will be scaled down. Only the JPEG decoder can reduce the
/// dimensions while decoding.
/// </summary>
public static class DecodeSize
{
    /// <summary>
    /// The minimum ratio of the decoded size to the output size. A higher ratio improves quality but takes longer. The
    /// libvips thumbnail operation uses 2; sharp and imgproxy use 1.
    /// </summary>
    private const double OversamplingMin = 1.25;

    private const int ShrinkMax = 8;

    /// <summary>
    /// Returns the scale plan for an auto-oriented image, and the scaled dimensions before the transform's rotation.
    /// </summary>
    public static (ScalePlan Plan, (int Width, int Height) Sides) PlanUpright(
        Transform transform, int width, int height)
    {
        (width, height) = transform.Turn(width, height);
        var tilted = transform.GetTiltedSize(width, height);
        var plan = Geometry.PlanScale(
            transform, ScaleFactors.RoundDimension(tilted.Width), ScaleFactors.RoundDimension(tilted.Height));
        if (transform.Tilt == 0) return (plan, transform.Turn(plan.ScaledWidth, plan.ScaledHeight));
        var scale = Rotation.GetScale(transform, plan, width, height);
        (width, height) = (ScaleFactors.RoundDimension(width * scale), ScaleFactors.RoundDimension(height * scale));
        return (plan, transform.Turn(width, height));
    }

    /// <summary>
    /// Returns the shrink-on-load factor: 1, 2, 4 or 8. EXIF orientation is ignored, so the actual factor for a rotated
    /// image can differ.
    /// </summary>
    public static int GetShrinkFactor(ImageHeader source, Transform transform)
    {
        if (source.Lossless || transform.Trim is not null || transform.Crop is not null) return 1;
        var scaled = PlanUpright(transform, source.Width, source.Height).Sides;
        return GetShrinkFactor(source.Format, (source.Width, source.Height), scaled);
    }

    /// <summary>Returns the shrink-on-load factor for scaling between two sizes: 1, 2, 4 or 8.</summary>
    public static int GetShrinkFactor(ImageFormat format, (int Width, int Height) from, (int Width, int Height) to)
    {
        if (format != ImageFormat.Jpeg) return 1;
        var room = Math.Min((double)from.Width / to.Width, (double)from.Height / to.Height) / OversamplingMin;
        var shrink = ShrinkMax;
        while (shrink > 1 && shrink > room) shrink /= 2;
        return shrink;
    }
}
