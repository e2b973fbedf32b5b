using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>How colours are coded in a WebP.</summary>
public enum WebpCompression
{
    /// <summary>By quality.</summary>
    Lossy,

    /// <summary>Lossless but for small changes before.</summary>
    NearLossless,

    /// <summary>Every pixel stays.</summary>
    Lossless,
}

/// <summary>
/// What a URL asks of single encoders, held until it is known which one is used: all of them know some of it.
/// </summary>
/// <param name="ProgressiveJpeg">Whether a JPEG is progressive.</param>
/// <param name="InterlacedPng">Whether a PNG is interlaced.</param>
/// <param name="JpegSubsampling">Whether a JPEG has fewer colours than brightnesses.</param>
/// <param name="AvifSubsampling">The same of an AVIF.</param>
/// <param name="Webp">How a WebP is coded.</param>
public readonly record struct FormatChoices(
    bool ProgressiveJpeg, bool InterlacedPng, Subsampling JpegSubsampling, Subsampling AvifSubsampling,
    WebpCompression Webp)
{
    /// <summary>The transform with what was asked of this format.</summary>
    internal Transform Apply(Transform transform, ImageFormat format) => format switch
    {
        _ when this == default => transform,
        ImageFormat.Jpeg => transform with
        {
            Progressive = transform.Progressive || ProgressiveJpeg,
            Subsampling = Or(transform.Subsampling, JpegSubsampling),
        },
        ImageFormat.Png => transform with { Progressive = transform.Progressive || InterlacedPng },
        ImageFormat.Avif => transform with { Subsampling = Or(transform.Subsampling, AvifSubsampling) },
        ImageFormat.Webp => transform with
        {
            Lossless = transform.Lossless || Webp == WebpCompression.Lossless,
            NearLossless = transform.NearLossless || Webp == WebpCompression.NearLossless,
        },
        _ => transform,
    };

    private static Subsampling Or(Subsampling preset, Subsampling own) => own == Subsampling.Auto ? preset : own;
}
