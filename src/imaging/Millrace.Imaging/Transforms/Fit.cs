namespace Millrace.Imaging.Transforms;

/// <summary>
/// How an image is resized to the target width and height. Unless enlarge is set, neither dimension is scaled beyond
/// the source size.
/// </summary>
public enum Fit
{
    /// <summary>
    /// Scales the image to fit within the target size, preserving the aspect ratio. <c>scale-down</c> is this mode
    /// without enlarge.
    /// </summary>
    Inside,

    /// <summary>
    /// Scales the image to cover the target size, preserving the aspect ratio, and crops the excess according to
    /// gravity.
    /// </summary>
    Cover,

    /// <summary>
    /// Like <see cref="Inside"/>, then extends the canvas to the target size with the background color.
    /// </summary>
    Contain,

    /// <summary>Stretches the image to the target size, ignoring the aspect ratio.</summary>
    Fill,

    /// <summary>
    /// Like <see cref="Fill"/>, but the width or height can be omitted to keep that dimension of the source. If the
    /// target size exceeds the source and enlarge is not set, the target size is reduced proportionally. For example, a
    /// 120 × 80 image with a 160 × 160 target becomes 80 × 80.
    /// </summary>
    Stretch,

    /// <summary>
    /// Like <see cref="Cover"/>, but an image smaller than the target size is cropped to the target aspect ratio.
    /// </summary>
    CoverDown,

    /// <summary>
    /// Uses <see cref="Cover"/> if the image and the target size have the same orientation, and <see cref="Inside"/>
    /// otherwise.
    /// </summary>
    Auto,
}

/// <summary>The direction in which an image is mirrored.</summary>
public enum Flip
{
    None,

    /// <summary>Mirrors left to right.</summary>
    Horizontal,

    /// <summary>Mirrors top to bottom.</summary>
    Vertical,

    /// <summary>Mirrors in both directions, which equals a 180° rotation.</summary>
    Both,
}

/// <summary>The axes on which trimming removes the same amount from opposite edges.</summary>
[Flags]
public enum TrimAxes
{
    None = 0,

    /// <summary>The left and right edges.</summary>
    Horizontal = 1,

    /// <summary>The top and bottom edges.</summary>
    Vertical = 2,

    /// <summary>Both axes, independently of each other.</summary>
    Both = Horizontal | Vertical,
}

/// <summary>The requested output format.</summary>
public enum OutputFormat
{
    /// <summary>The format of the source image.</summary>
    Source,

    /// <summary>
    /// The best format that the Accept header allows. The edge resolves this value before a kernel receives the
    /// transform.
    /// </summary>
    Auto,

    Jpeg,

    Png,

    Webp,

    Avif,

    Gif,

    Tiff,

    Heic,

    /// <summary>JPEG XL.</summary>
    Jxl,

    Bmp,

    /// <summary>An icon with one image of at most 256 × 256 pixels.</summary>
    Ico,

    /// <summary>The sanitized source, which must be an SVG. No other option applies.</summary>
    Svg,
}

/// <summary>Specifies which source metadata is kept in the output.</summary>
public enum MetadataPolicy
{
    /// <summary>Removes all metadata.</summary>
    Strip,

    /// <summary>Keeps only the EXIF copyright and artist fields. TIFF, GIF, BMP and ICO have no EXIF data.</summary>
    Copyright,

    /// <summary>
    /// Keeps the EXIF, XMP and IPTC metadata that the output format supports. TIFF output has no EXIF data. The
    /// orientation tag is reset once applied. The embedded thumbnail is always removed, because it could reveal cropped
    /// or blurred content.
    /// </summary>
    Keep,
}

/// <summary>Specifies how color profiles are handled.</summary>
public enum ColorPolicy
{
    /// <summary>Converts the image to sRGB and removes the profile.</summary>
    Srgb,

    /// <summary>
    /// Keeps RGB and grayscale images in their color space, at 8 bits, with the source ICC profile. CMYK images, and
    /// color images that are converted to grayscale, are still converted to sRGB.
    /// </summary>
    Keep,
}
