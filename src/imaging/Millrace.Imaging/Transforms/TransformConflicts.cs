using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Detects parameters that conflict with each other or have no effect in combination. A parameter set to its default
/// never conflicts. If the output format is source or auto, encoder options are accepted and applied only if the final
/// format supports them.
/// </summary>
internal static class TransformConflicts
{
    private sealed record Rule(string Parameter, string Allowed, Func<TransformDraft, bool> Broken);

    private static readonly Rule[] Rules =
    [
        new("dpr", "dpr only together with width, height, padding or watermark-margin",
            d => d.Dpr != 1 && !d.HasWidthOrHeight && d.Transform is { MinWidth: null, MinHeight: null }
                && d.Transform.Padding == default && d.Transform.Corners is null
                && d.Watermarks.All(mark => mark is { Margin: 0, Size: null, Tiles: null })),
        new("dpr",
            $"a dpr that keeps width and height between 1 and {Transform.SideMax}, and padding and watermark-margin "
            + $"between 0 and {TransformValues.BorderMax}", d => !LengthsInRange(d.ApplyDpr())),
        new("fit", "fit=cover, fit=contain or fit=fill only when both width and height are set",
            d => d.Transform.Fit is Fit.Cover or Fit.Contain or Fit.Fill && !d.HasWidthAndHeight),
        new("fit", "fit=cover-down, fit=outside or fit=auto only when both width and height are set",
            d => d.Transform.Fit is Fit.CoverDown or Fit.Outside or Fit.Auto && !d.HasWidthAndHeight),
        new("fit",
            "fit=stretch only when width or height is set", d => d.Transform.Fit == Fit.Stretch && !d.HasWidthOrHeight),
        new("fit", "fit=scale-down only when width or height is set", d => d.ScaleDown && !d.HasWidthOrHeight),
        new("enlarge", "enlarge=true only when width or height is set", d => d.Transform.Enlarge && !d.HasWidthOrHeight
            && d.Transform is { Zoom: null, Density: 1 }),
        new("enlarge",
            "fit=inside instead of fit=scale-down to enlarge the image", d => d.Transform.Enlarge && d.ScaleDown),
        new("extend", "extend=true only when width or height is set", d => d.Transform.Extend && !d.HasWidthOrHeight),
        new("extend-ratio", "extend-ratio=true only when both width and height are set",
            d => d.Transform.ExtendRatio && !d.HasWidthAndHeight),
        new("extend-gravity", "extend-gravity only together with extend=true, extend-ratio=true or fit=contain",
            d => d.Transform.ExtendGravity is not null && !TransformPlacement.Extends(d.Transform)),
        new("fill", "fill only together with padding, extend=true, extend-ratio=true or fit=contain, or with 'behind'",
            d => TransformPlacement.HasUnusedFill(d.Transform)),
        new("crop-gravity", "crop-gravity only together with crop=W,H",
            d => d.Transform.CropGravity is not null && !TransformPlacement.HasGravityCrop(d.Transform)),
        new("crop-ratio", "crop-ratio only together with crop=W,H",
            d => d.Transform.CropRatio is not null && !TransformPlacement.HasGravityCrop(d.Transform)),
        new("trim-color",
            "trim-color only together with trim", d => d.Transform is { Trim: null, TrimColor: not null }),
        new("trim-equal", "trim-equal only together with trim",
            d => d.Transform is { Trim: null, TrimEqual: not Axes.None }),
        new("trim-margin", "trim-margin only together with trim", d => d.Transform is { Trim: null, TrimMargin: > 0 }),
        new("trim-denoise", "trim-denoise=true only together with trim",
            d => d.Transform is { Trim: null, TrimDenoise: true }),
        new("trim-animations", "trim-animations=false only together with trim",
            d => d.Transform is { Trim: null, TrimAnimations: false }),
        new("gravity", "gravity only together with crop=W,H, fit=cover, fit=contain or extend=true",
            d => d.Transform.Gravity != Gravity.Center && !TransformPlacement.UsesGravity(d.Transform)),
        new("face-zoom",
            "face-zoom only together with gravity=face and fit=cover, and without trim, crop=W,H, face-crop or an "
            + "oblique angle",
            d => d.Transform.FaceZoom != 0 && !TransformPlacement.CanZoomToFaces(d.Transform)),
        new("face-position", "face-position only together with gravity=face, crop-gravity=face or face-crop",
            d => d.Transform.FacePosition is not null && !TransformPlacement.CropsToFaces(d.Transform)),
        new("format", "format=svg only without other parameters, because the SVG is sanitized but not processed",
            d => d.Transform.Format == ImageFormat.Svg
                && (d.Transform with { KeepsDamaged = false } != CanonicalTransform.SanitizedSvg
                    || d.Watermarks.Any(mark => mark.Source != ""))),
        WatermarkRule("watermark-gravity", w => w.Gravity != Gravity.Center),
        WatermarkRule("watermark-opacity", w => w.OpacityPercent != 100),
        WatermarkRule("watermark-scale", w => w.ScalePercent != 0),
        WatermarkRule("watermark-margin", w => w.Margin != 0),
        WatermarkRule("watermark-size", w => w.Size is not null),
        WatermarkRule("watermark-tiles", w => w.Tiles is not null),
        WatermarkRule("watermark-repeat", w => w.Repeat != Axes.None),
        WatermarkRule("watermark-rotate", w => w.Rotate != 0),
        WatermarkRule("watermark-shadow", w => w.Shadow != 0),
        new("watermark-wrap", "watermark-wrap only together with watermark=text:TEXT",
            d => d.Watermark is { Wrap.Value: > 0, IsText: false }),
        new("watermark-size", "watermark-size only when neither watermark-scale nor watermark-margin is set",
            d => d.Watermark is { Size: not null } and not { ScalePercent: 0, Margin: 0 }),
        new("watermark-repeat", "either watermark-repeat or watermark-tiles, but not both",
            d => d.Watermark is { Repeat: not Axes.None, Tiles: not null }),
        new("watermark-margin",
            "watermark-margin only when watermark-gravity is an edge or a corner, such as south-east",
            d => d.Watermark.Margin != 0 && !CanonicalTransform.IsEdgeAnchored(d.Watermark.Gravity)),
        FormatRule("quality", "quality only when the output format is jpeg, webp, avif, heic or jxl",
            (t, has) => t.Quality is not null && has.Quality is null),
        FormatRule("quality", "either quality or lossless=true, but not both",
            (t, has) => t.Quality is not null && t.Lossless && has.Lossless),
        FormatRule("max-bytes", "max-bytes only for lossy jpeg, webp, avif, heic or jxl output",
            (t, has) => t.BytesMax is not null && (has.Quality is null || (t.Lossless && has.Lossless))),
        FormatRule("auto-quality", "auto-quality only for lossy jpeg, webp, avif, heic or jxl output",
            (t, has) => t.AutoQuality is not null && (has.Quality is null || (t.Lossless && has.Lossless))),
        DetailRule("or-format", "jpeg, png, webp or avif", (t, format) =>
            !t.OrFormats.IsEmpty && !format.Info().IsCandidate),
        DetailRule("near-lossless", "webp and lossless=true is not set",
            (t, format) => t.NearLossless && (t.Lossless || format != ImageFormat.Webp)),
        DetailRule("subsampling", "jpeg, avif or heic", (t, format) =>
            t.Subsampling != Subsampling.Auto && !format.Encoder().Subsampling),
        DetailRule("trellis", "jpeg", (t, format) => t.Jpeg?.Trellis == true && format != ImageFormat.Jpeg),
        DetailRule("deringing", "jpeg", (t, format) => t.Jpeg?.Deringing == true && format != ImageFormat.Jpeg),
        DetailRule("optimize-scans", "jpeg", (t, format) =>
            t.Jpeg?.OptimizeScans == true && format != ImageFormat.Jpeg),
        DetailRule("quant-table", "jpeg", (t, format) => t.Jpeg?.QuantTable > 0 && format != ImageFormat.Jpeg),
        DetailRule("colors", "png", (t, format) => t.Colors is not null && format != ImageFormat.Png),
        FormatRule("progressive", "progressive=true only when the output format is jpeg, png or gif",
            (t, has) => t.Progressive && !has.Progressive),
        FormatRule(
            "lossless", "lossless=true only when the output format is png, webp, avif, tiff, heic, jxl, bmp or ico",
            (t, has) => t.Lossless && !has.Lossless && !has.AlwaysLossless),
        FormatRule("effort", "effort only when the output format is jpeg, png, webp, avif, gif, heic or jxl",
            (t, has) => t.Effort is not null && has.Effort is null),
        new("frames", "more than one frame only together with animation=keep",
            d => d is { FirstFrame: true, Transform.FramesMax: > 1 }),
        new("frames", "more than one frame only when the output format is webp, gif or png",
            d => d.Transform.FramesMax > 1 && CanonicalTransform.IsStill(d.Transform.Format)),
    ];

    /// <summary>Returns the first conflict in a draft, or null if there is none.</summary>
    /// <param name="draft">A draft whose individual values are valid.</param>
    /// <param name="given">The original values from the request, by parameter name.</param>
    public static TransformError? Find(TransformDraft draft, IReadOnlyDictionary<string, string> given)
    {
        for (var index = 0; index < Watermark.CountMax; index++)
        {
            if (index > 0 && draft.Watermarks[index] == TransformDraft.Empty.Watermark) continue;
            var swapped = draft.SwapWatermark(index);
            if (Array.Find(Rules, rule => rule.Broken(swapped)) is not { } broken) continue;
            var name = TransformParameters.Number(broken.Parameter, index);
            return TransformError.Create(name, given[name], TransformParameters.Number(broken.Allowed, index));
        }

        return null;
    }

    private static Rule WatermarkRule(string parameter, Func<Watermark, bool> isSet) =>
        new(parameter, $"{parameter} only together with watermark",
            d => d.Watermark.Source.Length == 0 && isSet(d.Watermark));

    private static Rule FormatRule(
        string parameter, string allowed, Func<Transform, EncoderCapabilities, bool> broken) =>
        new(parameter, allowed, d => d.Transform.Format.Explicit is { } format
            && broken(d.Transform, format.Encoder()));

    private static Rule DetailRule(string parameter, string formats, Func<Transform, ImageFormat, bool> broken) =>
        new(parameter, $"{parameter} only when the output format is {formats}",
            d => d.Transform.Format.Explicit is { } format && broken(d.Transform, format));

    private static bool LengthsInRange(TransformDraft d) =>
        InRange(d.Transform.Width) && InRange(d.Transform.Height)
        && InRange(d.Transform.MinWidth) && InRange(d.Transform.MinHeight)
        && InRange(d.Transform.Gravity) && InRange(d.Transform.ExtendGravity ?? Gravity.Center)
        && InRange(d.Transform.Padding) && d.Watermarks.All(InRange) && InRange(d.Transform.Corners);

    private static bool InRange(Corners? corners) =>
        corners is null || (InRange((int?)corners.X.Value) && InRange((int?)corners.Y.Value));

    private static bool InRange(Watermark mark) =>
        mark.Margin <= TransformValues.BorderMax && InRange(mark.Gravity)
        && (mark.Size is not { } size || (InRange(size.Width) && InRange(size.Height)))
        && (mark.Tiles is not { } gaps || (InRange(gaps.X) && InRange(gaps.Y)));

    private static bool InRange(int? side) => side is null or (>= 1 and <= Transform.SideMax);

    private static bool InRange(Gravity g) => InRange(g.OffsetX) && InRange(g.OffsetY);

    private static bool InRange(Extent offset) => offset.IsShare || Math.Abs(offset.Value) <= Transform.SideMax;

    private static bool InRange(Padding p) =>
        Math.Max(Math.Max(p.Top, p.Bottom), Math.Max(p.Left, p.Right)) <= TransformValues.BorderMax;
}
