using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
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

    /// <summary>Converts to 16-bit sRGB if an ICC transform is needed.</summary>
    public static Image ToSrgb(Image image, bool needsTransform) => needsTransform
        ? image.IccTransform(Colors.SrgbProfile, embedded: true, depth: Bits)
        : image;

    // Operations that analyze or add colors work only with 8-bit samples.
    private static bool IsGeometryOnly(Transform transform) => transform is
    {
        Trim: null, Grayscale: false, Blur: 0, Sharpen: 0, Pixelate: 0, Tones: null, Unsharp: null, BlurAreas: null,
        ProgressiveBlur: null, Watermark: null, Background: null, Extend: false, ExtendRatio: false,
        Fit: not Fit.Contain, OrFormats: FormatSet.None, AutoQuality: null, Colors: null,
        Palette: not PaletteUse.Always,
    } && transform.Padding == default;
}
