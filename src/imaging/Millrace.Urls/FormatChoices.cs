using System.Text.Json.Serialization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>The WebP compression mode.</summary>
public enum WebpCompression
{
    /// <summary>Lossy compression, controlled by the quality setting.</summary>
    Lossy,

    /// <summary>Lossless compression after a preprocessing step that slightly adjusts pixel values.</summary>
    NearLossless,

    /// <summary>Lossless compression.</summary>
    Lossless,
}

/// <summary>
/// Format-specific encoder options from a URL. They are stored separately until the output format is known, because
/// several encoders share the corresponding <see cref="Transform"/> properties.
/// </summary>
/// <param name="ProgressiveJpeg">Whether JPEG output is progressive.</param>
/// <param name="InterlacedPng">Whether PNG output is interlaced.</param>
/// <param name="JpegSubsampling">The chroma subsampling mode for JPEG output.</param>
/// <param name="AvifSubsampling">The chroma subsampling mode for AVIF output.</param>
/// <param name="Webp">The compression mode for WebP output.</param>
public readonly record struct FormatChoices(
    bool ProgressiveJpeg, bool InterlacedPng, Subsampling JpegSubsampling, Subsampling AvifSubsampling,
    WebpCompression Webp)
{
    /// <summary>
    /// Whether <see cref="ProgressiveJpeg"/> is only the dialect's default, so that a smaller baseline source may
    /// replace the result. Cache keys omit it.
    /// </summary>
    [JsonIgnore] public bool AllowsBaselineSource { get; init; }

    /// <summary>Whether PNG output has a palette whenever the source image has one.</summary>
    public bool KeepsPalette { get; init; }

    /// <summary>The effort for WebP output, from 0 to 9, or null for the encoder's default.</summary>
    public int? WebpEffort { get; init; }

    /// <summary>The effort for AVIF output, from 0 to 9, or null for the encoder's default.</summary>
    public int? AvifEffort { get; init; }

    /// <summary>The effort for JPEG XL output, from 0 to 9, or null for the encoder's default.</summary>
    public int? JxlEffort { get; init; }

    /// <summary>Returns the transform with the options for the given output format applied.</summary>
    internal Transform Apply(Transform transform, ImageFormat format) => format switch
    {
        _ when this == default => transform,
        ImageFormat.Jpeg => transform with
        {
            Progressive = transform.Progressive || ProgressiveJpeg,
            Subsampling = Override(transform.Subsampling, JpegSubsampling),
        },
        ImageFormat.Png => ApplyToPng(transform),
        ImageFormat.Avif => transform with { Subsampling = Override(transform.Subsampling, AvifSubsampling) },
        ImageFormat.Webp => transform with
        {
            Lossless = transform.Lossless || Webp == WebpCompression.Lossless,
            NearLossless = transform.NearLossless || Webp == WebpCompression.NearLossless,
        },
        _ => transform,
    };

    /// <summary>Returns the effort for an output format, or null for the encoder's default.</summary>
    internal int? GetEffort(ImageFormat format) => format switch
    {
        ImageFormat.Webp => WebpEffort,
        ImageFormat.Avif => AvifEffort,
        ImageFormat.Jxl => JxlEffort,
        _ => null,
    };

    private Transform ApplyToPng(Transform transform) => transform with
    {
        Progressive = transform.Progressive || InterlacedPng,
        Palette = KeepsPalette && transform.Palette == PaletteUse.Auto ? PaletteUse.Source : transform.Palette,
    };

    private static Subsampling Override(Subsampling preset, Subsampling own) => own == Subsampling.Auto ? preset : own;
}
