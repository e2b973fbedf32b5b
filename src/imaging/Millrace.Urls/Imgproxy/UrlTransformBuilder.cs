using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>Converts parsed URL options to a <see cref="Transform"/>.</summary>
internal static class UrlTransformBuilder
{
    /// <summary>Builds the canonical transform for a draft.</summary>
    public static Transform Build(in UrlDraft draft, bool isNegotiable) => CanonicalTransform.Normalize(new Transform
    {
        Width = NullIf(draft.Width, 0),
        Height = NullIf(draft.Height, 0),
        Fit = ToFit(draft.Resizing),
        MinWidth = NullIf(draft.MinWidth, 0),
        MinHeight = NullIf(draft.MinHeight, 0),
        SideLimit = NullIf(draft.SideLimit, 0),
        Zoom = ToZoom(draft.ZoomX, draft.ZoomY),
        Density = RoundFactor(draft.Dpr),
        Enlarge = draft.Enlarge,
        Extend = draft.Extend,
        ExtendRatio = draft.ExtendRatio,
        ExtendGravity = draft.Extend ? draft.ExtendGravity : draft.ExtendRatio ? draft.ExtendRatioGravity : null,
        Interpolation = draft.Interpolation,
        Page = draft.Page,
        Pages = draft.Pages,
        Thumbnail = draft.Thumbnail,
        Crop = draft.Crop,
        CropRatio = draft.CropRatio == 0 ? null : new CropRatio(RoundFactor(draft.CropRatio), draft.CropGrows),
        CropGravity = draft.CropGravity,
        Gravity = draft.Gravity,
        AutoOrient = draft.AutoRotate,
        Rotate = ((draft.Rotate % 360) + 360) % 360,
        Flip = ToFlip(draft.FlipHorizontal, draft.FlipVertical),
        Trim = NullIf(draft.Trim, 0),
        TrimColor = draft.TrimColor,
        TrimEqual = (draft.TrimsEqualSides ? TrimAxes.Horizontal : 0) | (draft.TrimsEqualEnds ? TrimAxes.Vertical : 0),
        TrimAnimations = draft.Trim == 0 || draft.TrimsAnimations,
        Padding = draft.Padding,
        Background = GetBackground(in draft),
        Blur = draft.Blur,
        Sharpen = draft.Sharpen,
        Pixelate = NullIf(draft.Pixelate, 1) ?? 0,
        Grayscale = draft.Grayscale,
        Unsharp = draft.Unsharp,
        BlurAreas = draft.BlurAreas,
        ProgressiveBlur = draft.ProgressiveBlur,
        Tones = draft.Tones,
        Watermark = draft.Watermark.Build(),
        Format = ToOutputFormat(draft.Format, isNegotiable),
        OrFormats = draft.OrFormats,
        Quality = NullIf(draft.Quality, 0),
        BytesMax = NullIf(draft.BytesMax, 0),
        AutoQuality = draft.AutoQuality,
        Dpi = NullIf(draft.Dpi, 0),
        Jpeg = draft.Jpeg,
        Colors = NullIf(draft.Colors, 0),
        NearLossless = draft.NearLossless,
        Subsampling = draft.Subsampling,
        Progressive = draft.Progressive,
        Lossless = draft.Lossless,
        Palette = draft.Palette,
        KeepsDamaged = draft.KeepsDamaged,
        Effort = draft.Effort,
        Metadata = ToMetadataPolicy(draft.StripMetadata, draft.KeepCopyright),
        Color = draft.StripColorProfile ? ColorPolicy.Srgb : ColorPolicy.Keep,
        KeepsDepth = draft.KeepsDepth,
        FramesMax = draft.IsStill ? 1 : draft.FramesMax,
    });

    private static Fit ToFit(ResizingType type) => type switch
    {
        ResizingType.Fill => Fit.Cover,
        ResizingType.FillDown => Fit.CoverDown,
        ResizingType.Auto => Fit.Auto,
        ResizingType.Force => Fit.Stretch,
        ResizingType.Stretch => Fit.Fill,
        _ => Fit.Inside,
    };

    private static Flip ToFlip(bool horizontal, bool vertical) => (horizontal, vertical) switch
    {
        (true, true) => Flip.Both,
        (true, false) => Flip.Horizontal,
        (false, true) => Flip.Vertical,
        _ => Flip.None,
    };

    private static OutputFormat ToOutputFormat(ImageFormat? named, bool isNegotiable) =>
        isNegotiable ? OutputFormat.Auto
        : named is { } format ? CanonicalTransform.ToOutputFormat(format)
        : OutputFormat.Source;

    private static MetadataPolicy ToMetadataPolicy(bool strips, bool keepsCopyright) => !strips ? MetadataPolicy.Keep
        : keepsCopyright ? MetadataPolicy.Copyright
        : MetadataPolicy.Strip;

    private static int? NullIf(int value, int none) => value == none ? null : value;

    private static Color? GetBackground(in UrlDraft draft) => draft.Background is { } color
        ? color with { Alpha = (byte)Math.Round(color.Alpha * draft.BackgroundAlpha) }
        : null;

    // Additional decimal places do not change the output size by a whole pixel.
    private static decimal RoundFactor(double value) => decimal.Round((decimal)value, 4);

    private static Zoom? ToZoom(double x, double y) =>
        x == 1 && y == 1 ? null : new Zoom(RoundFactor(x), RoundFactor(y));
}
