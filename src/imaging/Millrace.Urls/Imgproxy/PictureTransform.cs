using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>Converts parsed URL options to a <see cref="Transform"/>.</summary>
internal static class PictureTransform
{
    /// <summary>Builds the canonical transform for a draft.</summary>
    public static Transform Make(in PictureDraft draft, bool isNegotiable) => CanonicalTransform.Of(new Transform
    {
        Width = Unless(draft.Width, 0),
        Height = Unless(draft.Height, 0),
        Fit = Fitting(draft.Resizing),
        MinWidth = Unless(draft.MinWidth, 0),
        MinHeight = Unless(draft.MinHeight, 0),
        SideLimit = Unless(draft.SideLimit, 0),
        Zoom = Zoomed(draft.ZoomX, draft.ZoomY),
        Density = Factor(draft.Dpr),
        Enlarge = draft.Enlarge,
        Extend = draft.Extend,
        ExtendRatio = draft.ExtendRatio,
        ExtendGravity = draft.Extend ? draft.ExtendGravity : draft.ExtendRatio ? draft.ExtendRatioGravity : null,
        Interpolation = draft.Interpolation,
        Page = draft.Page,
        Pages = draft.Pages,
        Thumbnail = draft.Thumbnail,
        Crop = draft.Crop,
        CropRatio = draft.CropRatio == 0 ? null : new CropRatio(Factor(draft.CropRatio), draft.CropGrows),
        CropGravity = draft.CropGravity,
        Gravity = draft.Gravity,
        AutoOrient = draft.AutoRotate,
        Rotate = ((draft.Rotate % 360) + 360) % 360,
        Flip = Flipping(draft.FlipHorizontal, draft.FlipVertical),
        Trim = Unless(draft.Trim, 0),
        TrimColor = draft.TrimColor,
        TrimEqual = (draft.TrimsEqualSides ? TrimAxes.Horizontal : 0) | (draft.TrimsEqualEnds ? TrimAxes.Vertical : 0),
        TrimAnimations = draft.Trim == 0 || draft.TrimsAnimations,
        Padding = draft.Padding,
        Background = Background(in draft),
        Blur = draft.Blur,
        Sharpen = draft.Sharpen,
        Pixelate = Unless(draft.Pixelate, 1) ?? 0,
        Grayscale = draft.Grayscale,
        Unsharp = draft.Unsharp,
        BlurAreas = draft.BlurAreas,
        ProgressiveBlur = draft.ProgressiveBlur,
        Tones = draft.Tones,
        Watermark = draft.Mark.Make(),
        Format = Format(draft.Format, isNegotiable),
        OrFormats = draft.OrFormats,
        Quality = Unless(draft.Quality, 0),
        BytesMax = Unless(draft.BytesMax, 0),
        AutoQuality = draft.AutoQuality,
        Dpi = Unless(draft.Dpi, 0),
        Jpeg = draft.Jpeg,
        Colors = Unless(draft.Colors, 0),
        NearLossless = draft.NearLossless,
        Subsampling = draft.Subsampling,
        Progressive = draft.Progressive,
        Lossless = draft.Lossless,
        Palette = draft.Palette,
        KeepsDamaged = draft.KeepsDamaged,
        Effort = draft.Effort,
        Metadata = Metadata(draft.StripMetadata, draft.KeepCopyright),
        Color = draft.StripColorProfile ? ColorPolicy.Srgb : ColorPolicy.Keep,
        KeepsDepth = draft.KeepsDepth,
        FramesMax = draft.IsStill ? 1 : draft.FramesMax,
    });

    private static Fit Fitting(ResizingType type) => type switch
    {
        ResizingType.Fill => Fit.Cover,
        ResizingType.FillDown => Fit.CoverDown,
        ResizingType.Auto => Fit.Auto,
        ResizingType.Force => Fit.Stretch,
        ResizingType.Stretch => Fit.Fill,
        _ => Fit.Inside,
    };

    private static Flip Flipping(bool horizontal, bool vertical) => (horizontal, vertical) switch
    {
        (true, true) => Flip.Both,
        (true, false) => Flip.Horizontal,
        (false, true) => Flip.Vertical,
        _ => Flip.None,
    };

    private static OutputFormat Format(ImageFormat? named, bool isNegotiable) => isNegotiable ? OutputFormat.Auto
        : named is { } format ? CanonicalTransform.Named(format)
        : OutputFormat.Source;

    private static MetadataPolicy Metadata(bool strips, bool keepsCopyright) => !strips ? MetadataPolicy.Keep
        : keepsCopyright ? MetadataPolicy.Copyright
        : MetadataPolicy.Strip;

    private static int? Unless(int value, int none) => value == none ? null : value;

    private static Color? Background(in PictureDraft draft) => draft.Background is { } color
        ? color with { Alpha = (byte)Math.Round(color.Alpha * draft.BackgroundAlpha) }
        : null;

    // Additional decimal places do not change the output size by a whole pixel.
    private static decimal Factor(double value) => decimal.Round((decimal)value, 4);

    private static Zoom? Zoomed(double x, double y) => x == 1 && y == 1 ? null : new Zoom(Factor(x), Factor(y));
}
