using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Core.Usage;

/// <summary>Determines the pricing class of a conversion.</summary>
public static class UsageClasses
{
    /// <summary>Returns the pricing class of a conversion.</summary>
    /// <param name="transform">The transform. Its output format must already be resolved (not <c>auto</c>).</param>
    public static UsageClass Classify(ImageHeader source, Transform transform)
    {
        if (CountFrames(source, transform) > 1) return UsageClass.Animation;
        var isAvif = transform.GetOutputFormat(source.Format) == ImageFormat.Avif
            || transform.OrFormats.Contains(ImageFormat.Avif);
        return isAvif ? UsageClass.Avif : UsageClass.Standard;
    }

    /// <summary>Returns the number of source image frames that a transform uses.</summary>
    public static int CountFrames(ImageHeader source, Transform transform) =>
        Math.Min(source.Frames, transform.GetMaxDecodedFrames(source.Format));
}
