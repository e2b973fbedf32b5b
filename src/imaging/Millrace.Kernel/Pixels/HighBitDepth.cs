using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Preserves more than 8 bits per channel from decoder to encoder when a transform uses only geometric operations.
/// </summary>
internal static class HighBitDepth
{
    /// <summary>The bit depth of high-bit-depth AVIF output, chosen for browser support.</summary>
    public const int AvifBits = 10;

    private const int Bits = 16;

    /// <summary>Returns whether the conversion preserves the bit depth of the source image.</summary>
    public static bool IsPreserved(Image opened, ImageFormat format, Transform transform) =>
        transform.KeepsDepth && opened.Format == Enums.BandFormat.Ushort
        && transform.GetOutputFormat(format) is ImageFormat.Png or ImageFormat.Tiff or ImageFormat.Avif
        && IsGeometryOnly(transform);

    /// <summary>Returns whether the conversion preserves the PQ or HLG samples of the source image.</summary>
    public static bool PreservesHdr(Image opened, ImageFormat format, Transform transform) =>
        transform is { KeepsHdr: true, Lossless: false } && Colors.GetHdrCoding(opened) is not null
        && transform.GetOutputFormat(format) == ImageFormat.Avif && IsGeometryOnly(transform);

    /// <summary>Converts to 16-bit sRGB if an ICC transform is needed.</summary>
    public static Image ToSrgb(Image image, bool needsTransform) =>
        !needsTransform ? image
        : Colors.GetHdrCoding(image) is { } coding ? ToneMapping.Apply(image, coding, Enums.Interpretation.Rgb16)
        : image.IccTransform(Colors.SrgbProfile, embedded: true, depth: Bits);

    // Operations that analyze or add colors work only with 8-bit samples. Only the options listed here are known to
    // support 16 bits, so a new option uses 8 bits until it is added.
    private static bool IsGeometryOnly(Transform transform) =>
        transform is { Fit: not Fit.Contain, Palette: not PaletteUse.Always }
        && ClearEncoding(ClearGeometry(transform)) == Transform.None;

    private static Transform ClearGeometry(Transform transform) => transform with
    {
        Width = null,
        Height = null,
        Fit = Fit.Inside,
        MinWidth = null,
        MinHeight = null,
        SideLimit = null,
        Zoom = null,
        Density = 1,
        Enlarge = false,
        Interpolation = Interpolation.Lanczos3,
        Page = 0,
        Pages = 1,
        Thumbnail = false,
        Still = VideoStill.Default,
        Crop = null,
        CropRatio = null,
        Centering = Centering.Exact,
        CropGravity = null,
        Gravity = Gravity.Center,
        FaceZoom = 0,
        TrimAnimations = true,
        AutoOrient = true,
        Rotate = 0,
        Flip = Flip.None,
    };

    private static Transform ClearEncoding(Transform transform) => transform with
    {
        Format = OutputFormat.Source,
        Quality = null,
        BytesMax = null,
        Dpi = null,
        Progressive = false,
        Lossless = false,
        NearLossless = false,
        Subsampling = Subsampling.Auto,
        Jpeg = null,
        Effort = null,
        Metadata = MetadataPolicy.Strip,
        Color = ColorPolicy.Srgb,
        KeepsDepth = false,
        KeepsHdr = false,
        OrSource = false,
        FramesMax = null,
        KeepsDamaged = false,
        Palette = PaletteUse.Auto,
    };
}
