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
    /// <param name="preferred">At least one format.</param>
    public static ImageFormat Choose(IReadOnlyList<ImageFormat> preferred, Transform transform, ImageHeader source)
    {
        if (preferred.Contains(source.Format)) return source.Format;
        var isAnimated = FormatNegotiation.IsAnimated(transform, source);
        var needsAlpha = transform.Background is not { Alpha: byte.MaxValue }
            && (!source.IsOpaque || AddsBorder(transform));
        return preferred.FirstOrDefault(
            format => (!isAnimated || format.SupportsAnimation()) && (!needsAlpha || format.SupportsAlpha()),
            preferred[0]);
    }

    /// <summary>Returns whether the corners, the padding or the extended canvas are not opaque.</summary>
    public static bool AddsTransparency(Transform transform)
    {
        if (transform.Corners is { } corners && !IsOpaque(corners.Color ?? transform.Background)) return true;
        if (!TransformPlacement.Extends(transform) && transform.Padding == default) return false;
        if (transform.Fill is not { } fill) return !IsOpaque(transform.Background);
        return fill.Kind == FillKind.Color && !IsOpaque(fill.Color);
    }

    private static bool IsOpaque(Color? color) => color is { Alpha: byte.MaxValue };

    private static bool AddsBorder(Transform transform) =>
        TransformPlacement.Extends(transform) || transform.Padding != default || transform.Tilt != 0
        || transform.Corners is not null;
}
