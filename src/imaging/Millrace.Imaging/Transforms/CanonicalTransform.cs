using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

using Placement = TransformPlacement;

/// <summary>
/// Normalizes transforms so that equivalent transforms are equal, as far as equivalence is cheap to detect.
/// Normalization removes options that have no effect and picks one of several equivalent spellings. The parser returns
/// only canonical transforms.
/// </summary>
public static class CanonicalTransform
{
    /// <summary>The canonical transform for SVG output. Only its handling of damage can vary.</summary>
    internal static Transform SanitizedSvg { get; } = new() { Format = ImageFormat.Svg };

    /// <summary>
    /// Returns the canonical form of a transform whose values are in range. The operation is idempotent.
    /// </summary>
    public static Transform Normalize(Transform t)
    {
        if (t.Format == ImageFormat.Svg) return SanitizedSvg with { KeepsDamaged = t.KeepsDamaged };
        t = NormalizeOrientation(NormalizeCrop(NormalizeTrim(t)));
        t = Placement.NormalizeCentering(Placement.Normalize(NormalizeSize(t)));
        t = Placement.NormalizeFaces(t);
        return NormalizeEncoding(NormalizeWatermark(NormalizeColors(t)));
    }

    /// <summary>
    /// Sets the output format and removes the options that the format does not support. The edge uses this method to
    /// resolve <see cref="OutputFormat.Auto"/>, so the result equals the transform of a request with an explicit
    /// format.
    /// </summary>
    public static Transform WithFormat(Transform t, ImageFormat format) => Normalize(t with { Format = format });

    /// <summary>Returns the transform with the defaults of all options that modify trimming.</summary>
    public static Transform WithoutTrimOptions(Transform t) =>
        t is { TrimColor: null, TrimEqual: Axes.None, TrimAnimations: true, TrimMargin: 0, TrimDenoise: false }
            ? t
            : t with
            {
                TrimColor = null,
                TrimEqual = Axes.None,
                TrimAnimations = true,
                TrimMargin = 0,
                TrimDenoise = false,
            };

    /// <summary>Returns whether a watermark gravity is anchored to an edge, so that a margin has an effect.</summary>
    internal static bool IsEdgeAnchored(Gravity gravity) =>
        !Placement.NormalizeGravity(gravity).Focus && (gravity.X, gravity.Y) != (Gravity.Center.X, Gravity.Center.Y);

    /// <summary>Returns whether the output format is specified explicitly and never supports animation.</summary>
    internal static bool IsStill(OutputFormat format) =>
        format.Explicit is { } named && !named.SupportsAnimationFrom(named);

    private static Transform NormalizeCrop(Transform t)
    {
        if (t.CropRatio is not null)
            return Placement.HasGravityCrop(t) ? t : NormalizeCrop(t with { CropRatio = null });
        if (t.Crop is not { } crop) return t;
        var whole = new Extent(Geometry.FullScale, IsShare: true);
        var all = crop.Width == whole && crop.Height == whole && IsZero(crop.X) && IsZero(crop.Y);
        return all
            ? t with { Crop = null }
            : t with { Crop = crop with { X = ZeroInPixels(crop.X), Y = ZeroInPixels(crop.Y) } };
    }

    private static Transform NormalizeTrim(Transform t) => t.Trim is null ? WithoutTrimOptions(t) : t;

    private static bool IsZero(Extent? extent) => extent is null or { Value: 0 };

    private static Extent? ZeroInPixels(Extent? extent) => extent is { Value: 0 } ? new Extent(0) : extent;

    // Rotating and flipping yields one of eight orientations. A flip with a 180° rotation equals the opposite flip.
    private static Transform NormalizeOrientation(Transform t) => (t.Flip, t.Rotate) switch
    {
        (Flip.Both, _) => t with { Flip = Flip.None, Rotate = (t.Rotate + 180) % 360 },
        (Flip.Horizontal, >= 180) => t with { Flip = Flip.Vertical, Rotate = t.Rotate - 180 },
        (Flip.Vertical, >= 180) => t with { Flip = Flip.Horizontal, Rotate = t.Rotate - 180 },
        _ => t,
    };

    private static Transform NormalizeSize(Transform t)
    {
        t = t switch
        {
            { Width: null, Height: null } => NormalizeWithoutSize(t),
            { Width: null } or { Height: null } => NormalizeSingleDimension(t),
            { Fit: Fit.Inside, Extend: true } => t with { Fit = Fit.Contain },
            _ => t,
        };
        return FoldDensity(NormalizeExtend(t.Enlarge ? NormalizeEnlarge(t) : t));
    }

    private static Transform NormalizeSingleDimension(Transform t) =>
        t is { Fit: Fit.Stretch or Fit.Inside, ExtendRatio: false }
            ? t
            : t with { Fit = t.Fit == Fit.Stretch ? Fit.Stretch : Fit.Inside, ExtendRatio = false };

    // Removes redundant extend options. Fit.Contain already extends the canvas, and a canvas that is extended to the
    // target size already has the target aspect ratio.
    private static Transform NormalizeExtend(Transform t) => t switch
    {
        { Fit: Fit.Contain, Extend: true } or { Fit: Fit.Contain, ExtendRatio: true } =>
            t with { Extend = false, ExtendRatio = false },
        { Extend: true, ExtendRatio: true } => t with { ExtendRatio = false },
        _ => t,
    };

    // If density affects only the target size, multiply the density into the width and height.
    private static Transform FoldDensity(Transform t)
    {
        var isBoxAlone = t.Padding == default && (t.Width ?? t.Height) is not null && t is
        {
            Fit: Fit.Inside, Extend: false, ExtendRatio: false, Zoom: null, MinWidth: null, MinHeight: null,
            SideLimit: null, Corners: null,
        };
        var (width, height) = (t.Width * t.Density, t.Height * t.Density);
        return t.Density > 1 && isBoxAlone && IsValidDimension(width) && IsValidDimension(height)
            ? t with { Width = (int?)width, Height = (int?)height, Density = 1 }
            : t;
    }

    private static bool IsValidDimension(decimal? side) =>
        side is not { } length || (length <= Transform.SideMax && decimal.IsInteger(length));

    // The density is kept even without enlarge, because it enlarges vector images.
    private static Transform NormalizeWithoutSize(Transform t)
    {
        var enlarge = t.Enlarge && (t.Zoom is not null || t.Density != 1);
        var isNormalized = t is { Fit: Fit.Inside, Extend: false, ExtendRatio: false } && t.Enlarge == enlarge;
        return isNormalized ? t : t with { Fit = Fit.Inside, Enlarge = enlarge, Extend = false, ExtendRatio = false };
    }

    // An enlarged image reaches the target size, so the extend option is removed. The exception is Fit.Auto, whose
    // result can still be smaller than the target size.
    private static Transform NormalizeEnlarge(Transform t) => t.Fit switch
    {
        Fit.Auto => t,
        Fit.CoverDown => t with { Fit = Fit.Cover, Extend = false },
        Fit.Stretch when t is { Width: not null, Height: not null } => t with { Fit = Fit.Fill, Extend = false },
        _ => t with { Extend = false },
    };

    private static Transform NormalizeColors(Transform t)
    {
        if (t.Background is { Alpha: 0 }) t = t with { Background = null };
        if (Placement.HasUnusedFill(t)) t = t with { Fill = null };
        if (t.Tones == Tones.None) t = t with { Tones = null };
        return t.Jpeg == JpegDetails.None ? t with { Jpeg = null } : t;
    }

    private static Transform NormalizeWatermark(Transform t) => t.Watermark is null ? t : t.WithWatermarks(
        from mark in t.GetWatermarks()
        let gravity = Placement.NormalizeGravity(mark.Gravity)
        select mark with { Gravity = gravity, Margin = IsEdgeAnchored(gravity) ? mark.Margin : 0 });

    private static Transform NormalizeEncoding(Transform t)
    {
        if (t.Format.Explicit is not { } format) return t;
        var has = format.Encoder();
        var lossless = t.Lossless && has.Lossless;
        var hasQuality = has.Quality is not null && !lossless;
        var quality = hasQuality ? t.Quality : null;
        var bytesMax = hasQuality ? t.BytesMax : null;
        var effort = has.Effort is null ? null : t.Effort;
        var progressive = t.Progressive && has.Progressive;
        var frames = IsStill(t.Format) ? null : t.FramesMax;
        var palette = PaletteFor(t, format);
        var isNormalized = (quality, bytesMax, effort, progressive, lossless, frames, palette)
            == (t.Quality, t.BytesMax, t.Effort, t.Progressive, t.Lossless, t.FramesMax, t.Palette);
        var normalized = isNormalized ? t : t with
        {
            Quality = quality,
            BytesMax = bytesMax,
            Effort = effort,
            Progressive = progressive,
            Lossless = lossless,
            FramesMax = frames,
            Palette = palette,
        };
        return NormalizeEncoderOptions(normalized, format);
    }

    private static PaletteUse PaletteFor(Transform t, ImageFormat format) =>
        format == ImageFormat.Png || (format.Info().IsCandidate && t.OrFormats.Contains(ImageFormat.Png))
            ? t.Palette
            : PaletteUse.Auto;

    // Removes the format-specific encoder options that the output format does not support.
    private static Transform NormalizeEncoderOptions(Transform t, ImageFormat format)
    {
        if (!t.OrFormats.IsEmpty)
            t = t with { OrFormats = format.Info().IsCandidate ? t.OrFormats.Without(format) : default };
        if (t is { AutoQuality: null, NearLossless: false, Subsampling: Subsampling.Auto, Jpeg: null, Colors: null })
            return t;
        var hasQuality = format.Encoder().Quality is not null && !t.Lossless;
        return t with
        {
            AutoQuality = hasQuality ? t.AutoQuality : null,
            NearLossless = t is { NearLossless: true, Lossless: false } && format == ImageFormat.Webp,
            Subsampling = format.Encoder().Subsampling ? t.Subsampling : Subsampling.Auto,
            Jpeg = format == ImageFormat.Jpeg ? t.Jpeg : null,
            Colors = format == ImageFormat.Png ? t.Colors : null,
        };
    }
}
