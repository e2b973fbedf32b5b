using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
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
        && ConversionSteps.AllHave(StepTraits.KeepsDepth, transform);

    /// <summary>Returns whether the conversion preserves the PQ or HLG samples of the source image.</summary>
    public static bool PreservesHdr(Image opened, ImageFormat format, Transform transform) =>
        transform is { KeepsHdr: true, Lossless: false } && Colors.GetHdrCoding(opened) is not null
        && transform.GetOutputFormat(format) == ImageFormat.Avif
        && ConversionSteps.AllHave(StepTraits.KeepsDepth, transform);

    /// <summary>Converts to 16-bit sRGB if an ICC transform is needed.</summary>
    public static Image ToSrgb(Image image, bool needsTransform) =>
        !needsTransform ? image
        : Colors.GetHdrCoding(image) is { } coding ? ToneMapping.Apply(image, coding, Enums.Interpretation.Rgb16)
        : image.IccTransform(Colors.SrgbProfile, embedded: true, depth: Bits);
}
