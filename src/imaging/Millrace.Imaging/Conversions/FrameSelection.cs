using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>Resolves the output format and the frame counts of a transform for a given source format.</summary>
public static class FrameSelection
{
    /// <summary>Returns the output format.</summary>
    /// <exception cref="ArgumentException">
    /// The format is <see cref="OutputFormat.Auto"/>, which the edge must resolve first.
    /// </exception>
    public static ImageFormat GetOutputFormat(this Transform transform, ImageFormat source) => transform.Format.IsAuto
        ? throw new ArgumentException("The format 'auto' must be resolved first.", nameof(transform))
        : transform.Format.Explicit ?? source.ToOutputFormat();

    /// <summary>Names the output format if the source's own would lose its animation.</summary>
    public static Transform KeepAnimation(this Transform transform, ImageHeader source)
    {
        var format = FormatNegotiation.GetDefault(transform, source);
        return transform.Format == OutputFormat.Source && format != source.Format.ToOutputFormat()
            ? CanonicalTransform.WithFormat(transform, format)
            : transform;
    }

    /// <summary>Returns the maximum number of source frames or pages that are decoded.</summary>
    public static int GetMaxDecodedFrames(this Transform transform, ImageFormat source) => source switch
    {
        _ when transform.GetMaxOutputFrames(source) is var made and > 1 => made,
        // An animation frame depends on all earlier frames, whereas TIFF pages are independent.
        _ when source.Info().MayBeAnimated => transform.Page + transform.Pages,
        ImageFormat.Tiff => transform.Pages,
        _ => 1,
    };

    /// <summary>Returns the maximum number of output frames. This is 1 unless both formats support animation.</summary>
    public static int GetMaxOutputFrames(this Transform transform, ImageFormat source)
    {
        if (!source.Info().MayBeAnimated) return 1;
        var canAnimate = transform.Format.IsAuto || transform.GetOutputFormat(source).SupportsAnimationFrom(source);
        if (!canAnimate) return 1;
        return transform.FramesMax ?? int.MaxValue;
    }

    /// <summary>
    /// Returns the range of source pages or frames to use for non-animated output, or null if the transform selects no
    /// pages or the format has none. <c>First</c> may be beyond the last page of the source image.
    /// </summary>
    public static (int First, int Count)? GetPageRange(this Transform transform, ImageHeader source)
    {
        var isAnimation = source.Frames > 1 && source.Format.Info().MayBeAnimated;
        var hasPages = isAnimation || source.Format.SupportsAnimation() || source.Format == ImageFormat.Tiff;
        return hasPages && transform is not { Page: 0, Pages: 1 } && transform.GetMaxOutputFrames(source.Format) == 1
            ? (transform.Page, Math.Clamp(source.Frames - transform.Page, 1, transform.Pages))
            : null;
    }
}
