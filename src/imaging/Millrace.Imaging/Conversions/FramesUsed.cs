using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// What a transform comes to for a source of a known format: the result's format, and how many frames are used.
/// </summary>
public static class FramesUsed
{
    /// <summary>The format of the result.</summary>
    /// <exception cref="ArgumentException">
    /// The format is <see cref="OutputFormat.Auto"/>, which the edge resolves first.
    /// </exception>
    public static ImageFormat ResultFormat(this Transform transform, ImageFormat source)
    {
        if (transform.Format == OutputFormat.Source) return source.AsWritten();
        return CanonicalTransform.Explicit(transform.Format)
            ?? throw new ArgumentException("The format auto must be resolved before.", nameof(transform));
    }

    /// <summary>Most frames or pages of the source that are decoded.</summary>
    public static int FramesUsedMax(this Transform transform, ImageFormat source) => source switch
    {
        _ when transform.FramesMadeMax(source) is var made and > 1 => made,
        // A frame is what those before it have left; a page stands by itself.
        ImageFormat.Gif or ImageFormat.Webp => transform.Page + transform.Pages,
        ImageFormat.Tiff => transform.Pages,
        _ => 1,
    };

    /// <summary>Most frames of the result: 1 unless source and result can move.</summary>
    public static int FramesMadeMax(this Transform transform, ImageFormat source) =>
        (source.HoldsAnimation() || source == ImageFormat.Png)
        && (transform.Format == OutputFormat.Auto || transform.ResultFormat(source).HoldsAnimationOf(source))
            ? transform.FramesMax ?? int.MaxValue
            : 1;

    /// <summary>
    /// The pages of a source, or frames of an animation, that a result is made of which does not move; null: those are
    /// not chosen, or there are none to choose from. The first may be past the last that there is.
    /// </summary>
    public static (int First, int Count)? PagesUsed(this Transform transform, ImageHeader source)
    {
        var hasPages = source.Format.HoldsAnimation() || source.Format == ImageFormat.Tiff;
        return hasPages && transform is not { Page: 0, Pages: 1 } && transform.FramesMadeMax(source.Format) == 1
            ? (transform.Page, Math.Clamp(source.Frames - transform.Page, 1, transform.Pages))
            : null;
    }
}
