namespace Millrace.Imaging.Formats;

/// <summary>
/// The image formats that Millrace reads; <see cref="ImageFormats.Written"/> names those that results may have.
/// Everything else is refused by its magic bytes. Numbers are stored and sent: a new format stands at the end.
/// </summary>
public enum ImageFormat
{
    /// <summary>JPEG, baseline or progressive (image/jpeg).</summary>
    Jpeg,

    Png,

    /// <summary>WebP, lossy, lossless or animated (image/webp).</summary>
    Webp,

    /// <summary>AVIF: AV1 in ISOBMFF (image/avif).</summary>
    Avif,

    /// <summary>GIF, still or animated (image/gif).</summary>
    Gif,

    /// <summary>TIFF and BigTIFF, one or many pages (image/tiff).</summary>
    Tiff,

    /// <summary>HEIC: HEVC in ISOBMFF, as phones save photographs (image/heic).</summary>
    Heic,

    /// <summary>JPEG XL, of an animation its first frame (image/jxl).</summary>
    Jxl,

    /// <summary>BMP of Windows or OS/2 (image/bmp). Read only.</summary>
    Bmp,

    /// <summary>ICO, and CUR: the largest image of an icon (image/vnd.microsoft.icon). Read only.</summary>
    Ico,

    /// <summary>SVG, drawn in the size that is asked for (image/svg+xml). Read only.</summary>
    Svg,

    /// <summary>The flat picture of a Photoshop document, PSD or PSB (image/vnd.adobe.photoshop). Read only.</summary>
    Psd,

    /// <summary>One page of a PDF, drawn in the size that is asked for (application/pdf). Read only.</summary>
    Pdf,
}
