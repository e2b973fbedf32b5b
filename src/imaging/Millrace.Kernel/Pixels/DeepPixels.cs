using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Pixels of more than 8 bits a channel that stay so: from decoder to encoder, through what moves and mixes them alone.
/// </summary>
internal static class DeepPixels
{
    /// <summary>Bits in an AVIF that keeps its depth: what browsers read.</summary>
    public const int AvifBits = 10;

    private const int Bits = 16;

    /// <summary>Whether the pixels of a source stay deep.</summary>
    public static bool Stay(Image opened, ImageFormat format, Transform transform) =>
        transform.KeepsDepth && opened.Format == Enums.BandFormat.Ushort
        && transform.ResultFormat(format) is ImageFormat.Png or ImageFormat.Tiff or ImageFormat.Avif
        && IsPlain(transform);

    /// <summary>In sRGB where they are not; with their depth.</summary>
    public static Image ToSrgb(Image image, bool needsTransform) => needsTransform
        ? image.IccTransform(Colors.SrgbProfile, embedded: true, depth: Bits)
        : image;

    // Whatever looks at colours or adds some computes with 8 bits.
    private static bool IsPlain(Transform transform) => transform is
    {
        Trim: null, Grayscale: false, Blur: 0, Sharpen: 0, Pixelate: 0, Tones: null, Unsharp: null, BlurAreas: null,
        ProgressiveBlur: null, Watermark: null, Background: null, Extend: false, ExtendRatio: false,
        Fit: not Fit.Contain, OrFormats: FormatSet.None, AutoQuality: null, Colors: null,
        Palette: not PaletteUse.Always,
    } && transform.Padding == default;
}
