using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Applies a preset written as an API query string. Options that the preset does not set are unchanged.
/// </summary>
internal static class TransformPreset
{
    public static void Apply(Transform t, ref UrlDraft draft)
    {
        ApplySize(t, ref draft);
        ApplyGeometry(t, ref draft);
        ApplyEffects(t, ref draft);
        ApplyEncoding(t, ref draft);
    }

    private static void ApplySize(Transform t, ref UrlDraft draft)
    {
        draft.Width = t.Width ?? draft.Width;
        draft.Height = t.Height ?? draft.Height;
        draft.Resizing = t.Fit switch
        {
            Fit.Cover => ResizingType.Fill,
            Fit.Fill => ResizingType.Stretch,
            Fit.Contain => ResizingType.Fit,
            Fit.Stretch => ResizingType.Force,
            Fit.CoverDown => ResizingType.FillDown,
            Fit.Auto => ResizingType.Auto,
            _ => draft.Resizing,
        };
        draft.MinWidth = t.MinWidth ?? draft.MinWidth;
        draft.MinHeight = t.MinHeight ?? draft.MinHeight;
        draft.SideLimit = t.SideLimit ?? draft.SideLimit;
        if (t.Zoom is { } zoom) (draft.ZoomX, draft.ZoomY) = ((double)zoom.X, (double)zoom.Y);
        if (t.Density != 1) draft.Dpr = (double)t.Density;
        draft.Enlarge |= t.Enlarge;
        draft.Extend |= t.Extend || t.Fit == Fit.Contain;
        draft.ExtendRatio |= t.ExtendRatio;
        if (t.Interpolation != Interpolation.Lanczos3) draft.Interpolation = t.Interpolation;
    }

    private static void ApplyGeometry(Transform t, ref UrlDraft draft)
    {
        ApplyGravity(t, ref draft);
        if (t.Page != 0) draft.Page = t.Page;
        if (t.Pages != 1) draft.Pages = t.Pages;
        draft.Thumbnail |= t.Thumbnail;
        draft.Crop = t.Crop ?? draft.Crop;
        draft.AutoRotate &= t.AutoOrient;
        if (t.Rotate != 0) draft.Rotate = t.Rotate;
        draft.FlipHorizontal |= t.Flip == Flip.Horizontal;
        draft.FlipVertical |= t.Flip == Flip.Vertical;
        if (t.Trim is { } trim)
        {
            (draft.Trim, draft.TrimColor, draft.TrimsAnimations) = (trim, t.TrimColor, t.TrimAnimations);
            draft.TrimsEqualSides = t.TrimEqual.HasFlag(TrimAxes.Horizontal);
            draft.TrimsEqualEnds = t.TrimEqual.HasFlag(TrimAxes.Vertical);
        }
        if (t.Padding != default) draft.Padding = t.Padding;
        draft.Background = t.Background ?? draft.Background;
    }

    private static void ApplyGravity(Transform t, ref UrlDraft draft)
    {
        if (t.Gravity != Gravity.Center) draft.Gravity = t.Gravity;
        var extendGravity = t.ExtendGravity ?? t.Gravity;
        if (extendGravity != Gravity.Center)
            (draft.ExtendGravity, draft.ExtendRatioGravity) = (extendGravity, extendGravity);
        if (t.CropRatio is { } ratio) (draft.CropRatio, draft.CropGrows) = ((double)ratio.Value, ratio.Grows);
        draft.CropGravity = t.CropGravity ?? draft.CropGravity;
    }

    private static void ApplyEffects(Transform t, ref UrlDraft draft)
    {
        if (t.Blur != 0) draft.Blur = t.Blur;
        if (t.Sharpen != 0) draft.Sharpen = t.Sharpen;
        if (t.Pixelate != 0) draft.Pixelate = t.Pixelate;
        draft.Grayscale |= t.Grayscale;
        draft.Unsharp = t.Unsharp ?? draft.Unsharp;
        draft.BlurAreas = t.BlurAreas ?? draft.BlurAreas;
        draft.ProgressiveBlur = t.ProgressiveBlur ?? draft.ProgressiveBlur;
        if (t.Tones is { } tones) draft.Tones = Merge(tones, draft.Tones ?? Tones.None);
    }

    private static Tones Merge(Tones preset, Tones before) => new()
    {
        Brightness = preset.Brightness != 0 ? preset.Brightness : before.Brightness,
        Contrast = preset.Contrast != 1 ? preset.Contrast : before.Contrast,
        Saturation = preset.Saturation != 1 ? preset.Saturation : before.Saturation,
        Monochrome = preset.Monochrome ?? before.Monochrome,
        Duotone = preset.Duotone ?? before.Duotone,
        Colorize = preset.Colorize ?? before.Colorize,
        Gradient = preset.Gradient ?? before.Gradient,
    };

    private static void ApplyEncoding(Transform t, ref UrlDraft draft)
    {
        draft.Format = CanonicalTransform.GetExplicitFormat(t.Format) ?? draft.Format;
        draft.IsNegotiated |= t.Format == OutputFormat.Auto;
        draft.Quality = t.Quality ?? draft.Quality;
        draft.BytesMax = t.BytesMax ?? draft.BytesMax;
        draft.AutoQuality = t.AutoQuality ?? draft.AutoQuality;
        draft.Dpi = t.Dpi ?? draft.Dpi;
        draft.Effort = t.Effort ?? draft.Effort;
        draft.FramesMax = t.FramesMax ?? draft.FramesMax;
        draft.Progressive |= t.Progressive;
        draft.Lossless |= t.Lossless;
        ApplyEncoderOptions(t, ref draft);
    }

    private static void ApplyEncoderOptions(Transform t, ref UrlDraft draft)
    {
        draft.Jpeg = t.Jpeg ?? draft.Jpeg;
        draft.Colors = t.Colors ?? draft.Colors;
        if (t.OrFormats != FormatSet.None) draft.OrFormats = t.OrFormats;
        if (t.Palette != PaletteUse.Auto) draft.Palette = t.Palette;
        draft.KeepsDamaged |= t.KeepsDamaged;
        draft.KeepsDepth |= t.KeepsDepth;
        draft.NearLossless |= t.NearLossless;
        if (t.Subsampling != Subsampling.Auto) draft.Subsampling = t.Subsampling;
        draft.StripColorProfile &= t.Color == ColorPolicy.Srgb;
        draft.StripMetadata &= t.Metadata != MetadataPolicy.Keep;
    }
}
