using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// How small a decoder may give an image that is scaled afterwards: only a JPEG's can divide both sides by itself.
/// </summary>
public static class DecodeSize
{
    /// <summary>
    /// How much larger than the result a JPEG is decoded at least. libvips' own thumbnail leaves 2, sharp and imgproxy
    /// 1; docs/adr/2026-11-23-jpeg-shrink.md has what each costs.
    /// </summary>
    private const double ReserveMin = 1.25;

    private const int ShrinkMax = 8;

    /// <summary>
    /// What becomes of an upright image of these sides, and the sides it is scaled to before the transform's own
    /// rotation.
    /// </summary>
    public static (ScalePlan Plan, (int Width, int Height) Sides) PlanUpright(
        Transform transform, int width, int height)
    {
        var turned = transform.Rotate is 90 or 270;
        var plan = turned ? Geometry.Scale(transform, height, width) : Geometry.Scale(transform, width, height);
        return (plan, turned ? (plan.ScaledHeight, plan.ScaledWidth) : (plan.ScaledWidth, plan.ScaledHeight));
    }

    /// <summary>
    /// By what the decoder divides both sides: 1, 2, 4 or 8. As though the image stood upright: where it does not, the
    /// sides may ask for another.
    /// </summary>
    public static int Shrink(ImageHeader source, Transform transform)
    {
        if (source.Lossless || transform.Trim is not null || transform.Crop is not null) return 1;
        var scaled = PlanUpright(transform, source.Width, source.Height).Sides;
        return Shrink(source.Format, (source.Width, source.Height), scaled);
    }

    /// <summary>By what the decoder divides both sides, from these to a result of those: 1, 2, 4 or 8.</summary>
    public static int Shrink(ImageFormat format, (int Width, int Height) from, (int Width, int Height) to)
    {
        if (format != ImageFormat.Jpeg) return 1;
        var room = Math.Min((double)from.Width / to.Width, (double)from.Height / to.Height) / ReserveMin;
        var shrink = ShrinkMax;
        while (shrink > 1 && shrink > room) shrink /= 2;
        return shrink;
    }
}
