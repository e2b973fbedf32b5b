using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Core.Usage;

/// <summary>What of a conversion has a price of its own. Pure.</summary>
public static class UsageClasses
{
    /// <summary>The class of one conversion.</summary>
    /// <param name="source">What the source claims to be.</param>
    /// <param name="transform">Its format is not auto.</param>
    public static UsageClass Of(ImageHeader source, Transform transform)
    {
        if (Frames(source, transform) > 1) return UsageClass.Animation;
        var isAvif = transform.ResultFormat(source.Format) == ImageFormat.Avif
            || transform.OrFormats.HasFlag(FormatSet.Avif);
        return isAvif ? UsageClass.Avif : UsageClass.Standard;
    }

    /// <summary>How many of the source's frames a transform uses.</summary>
    public static int Frames(ImageHeader source, Transform transform) =>
        Math.Min(source.Frames, transform.FramesUsedMax(source.Format));
}
