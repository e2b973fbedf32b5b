using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Transforms;

/// <summary>Selects the format for <see cref="OutputFormat.Auto"/>, for uploads, jobs and image URLs.</summary>
/// <remarks>The headers must come from <see cref="ContentHeuristics.Complete"/>.</remarks>
public static class FormatNegotiation
{
    // WebP is first because it encodes faster: at a width of 1024 pixels and the fastest setting, AVIF takes 133 ms
    // (53 KB) and WebP takes 83 ms (83 KB).
    private static readonly ImageFormat[] Modern = [ImageFormat.Webp, ImageFormat.Avif];

    /// <summary>
    /// Selects WebP or AVIF by weight. The fallback format is selected if its weight is higher, or if the client lists
    /// no format that can hold the result.
    /// </summary>
    public static ImageFormat Choose(AcceptHeader accept, Transform transform, ImageHeader source)
    {
        var fallback = GetFallback(accept, transform, source);
        var accepted = Modern.Where(format => accept.Lists(format)
            && accept.GetWeight(format) >= accept.GetWeight(fallback));
        return FindFirst(accepted.OrderByDescending(accept.GetWeight), transform, source) ?? fallback;
    }

    /// <summary>Returns the first format that can hold the size and the animation of the result, or null.</summary>
    /// <remarks>If HDR is kept, a gain map rules out all formats but JPEG, and PQ or HLG prefers AVIF.</remarks>
    public static ImageFormat? FindFirst(IEnumerable<ImageFormat> formats, Transform transform, ImageHeader source)
    {
        if (transform.KeepsHdr && source.Hdr == HdrKind.GainMap) formats = formats.Intersect([ImageFormat.Jpeg]);
        if (transform.KeepsHdr && source.Hdr == HdrKind.Curve)
            formats = formats.OrderBy(format => format != ImageFormat.Avif);
        foreach (var format in formats)
        {
            if (CanHold(format, transform, source)) return format;
        }
        return null;
    }

    /// <summary>
    /// Returns the format of a result whose request names none. Millrace cannot write an animated AVIF or JPEG XL,
    /// and every browser that shows one also shows WebP.
    /// </summary>
    public static ImageFormat GetDefault(Transform transform, ImageHeader source) =>
        source.Format is ImageFormat.Avif or ImageFormat.Jxl && IsAnimated(transform, source)
            ? ImageFormat.Webp
            : source.Format.ToOutputFormat();

    /// <summary>Returns the source's default output format if the client can display it, or the fallback.</summary>
    public static ImageFormat KeepIfDisplayable(AcceptHeader accept, Transform transform, ImageHeader source)
    {
        var format = source.Format.ToOutputFormat();
        var keepsFrames = !IsAnimated(transform, source) || format.SupportsAnimationFrom(source.Format);
        if (format.Info().IsUniversal && keepsFrames) return format;
        return accept.Lists(format) && CanHold(format, transform, source)
            ? format
            : GetFallback(accept, transform, source);
    }

    /// <summary>Returns whether the result has several frames if its format supports animation.</summary>
    public static bool IsAnimated(Transform transform, ImageHeader source) =>
        source.Frames > 1 && source.Format.Info().MayBeAnimated && transform.FramesMax is null or > 1;

    private static bool CanHold(ImageFormat format, Transform transform, ImageHeader source)
    {
        if (IsAnimated(transform, source) && !format.SupportsAnimationFrom(source.Format)) return false;
        var (width, height) = source.GetOrientedSize(transform.AutoOrient);
        var result = Geometry.GetResultSize(transform.ForSource(source.Format), width, height);
        return Math.Max(result.Width, result.Height) <= format.SideMax();
    }

    // Every client can display these formats.
    private static ImageFormat GetFallback(AcceptHeader accept, Transform transform, ImageHeader source)
    {
        if (source.Format == ImageFormat.Gif || IsAnimated(transform, source)) return ImageFormat.Gif;
        var isPhotograph = source.IsPhotograph || source.Format == ImageFormat.Jpeg;
        return isPhotograph && !accept.PrefersPng() ? ImageFormat.Jpeg : ImageFormat.Png;
    }
}
