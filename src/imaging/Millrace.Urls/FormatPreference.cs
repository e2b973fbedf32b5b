using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>Selects the output format from a list of preferred formats, for URLs that specify none.</summary>
internal static class FormatPreference
{
    /// <summary>
    /// Returns the source format if it is preferred. Otherwise returns the first format that preserves the animation
    /// and the transparency of the result, or the first format if none does.
    /// </summary>
    /// <param name="preferred">At least one format, or null to keep the source format where possible.</param>
    public static ImageFormat Choose(
        IReadOnlyList<ImageFormat>? preferred, Transform transform, ImageFormat source, bool isAnimated, bool isOpaque)
    {
        if (preferred is null) return source.ToOutputFormat();
        if (preferred.Contains(source)) return source;
        var needsAlpha = transform.Background is not { Alpha: byte.MaxValue } && (!isOpaque || AddsBorder(transform));
        return preferred.FirstOrDefault(
            format => (!isAnimated || format.SupportsAnimation()) && (!needsAlpha || format.SupportsAlpha()),
            preferred[0]);
    }

    private static bool AddsBorder(Transform transform) =>
        transform.Extend || transform.ExtendRatio || transform.Padding != default;
}
