namespace Millrace.Imaging.Formats;

/// <summary>Names, media types and capabilities of each <see cref="ImageFormat"/>.</summary>
public static class ImageFormats
{
    /// <summary>All input formats, in declaration order.</summary>
    public static IReadOnlyList<ImageFormat> All { get; } = Enum.GetValues<ImageFormat>();

    /// <summary>
    /// All output formats, in declaration order. HEIC and JPEG XL require their encoders to be installed.
    /// </summary>
    public static IReadOnlyList<ImageFormat> OutputFormats { get; } =
        [.. All.Where(format => format <= ImageFormat.Ico)];

    /// <summary>The display names of all input formats, for use in messages: "JPEG, PNG, … and PDF".</summary>
    public static string Titles { get; } =
        string.Join(", ", All.SkipLast(1).Select(Title)) + " and " + All[^1].Title();

    /// <summary>The registered media type, for example <c>image/webp</c>.</summary>
    public static string MediaType(this ImageFormat format) => format switch
    {
        ImageFormat.Ico => "image/vnd.microsoft.icon",
        ImageFormat.Svg => "image/svg+xml",
        ImageFormat.Psd => "image/vnd.adobe.photoshop",
        ImageFormat.Pdf => "application/pdf",
        _ => "image/" + format.Name(),
    };

    /// <summary>The name used in query strings and canonical text: jpeg, png, webp, avif, gif, tiff, heic, …</summary>
    public static string Name(this ImageFormat format) => format switch
    {
        ImageFormat.Jpeg => "jpeg",
        ImageFormat.Png => "png",
        ImageFormat.Webp => "webp",
        ImageFormat.Avif => "avif",
        ImageFormat.Gif => "gif",
        ImageFormat.Tiff => "tiff",
        ImageFormat.Heic => "heic",
        ImageFormat.Jxl => "jxl",
        ImageFormat.Bmp => "bmp",
        ImageFormat.Ico => "ico",
        ImageFormat.Svg => "svg",
        ImageFormat.Psd => "psd",
        ImageFormat.Pdf => "pdf",
        _ => throw new ArgumentOutOfRangeException(nameof(format), format, null),
    };

    /// <summary>The display name, for example "JPEG", "WebP" or "JPEG XL".</summary>
    public static string Title(this ImageFormat format) => format switch
    {
        ImageFormat.Webp => "WebP",
        ImageFormat.Jxl => "JPEG XL",
        _ => format.Name().ToUpperInvariant(),
    };

    /// <summary>The usual file extension with its dot, for example <c>.jpg</c>.</summary>
    public static string Extension(this ImageFormat format) =>
        format == ImageFormat.Jpeg ? ".jpg" : "." + format.Name();

    /// <summary>
    /// Returns the default output format for a source format. The formats that libvips writes are kept. Otherwise,
    /// photographic formats become JPEG and other formats become PNG.
    /// </summary>
    public static ImageFormat ToOutputFormat(this ImageFormat source) => source switch
    {
        <= ImageFormat.Tiff => source,
        ImageFormat.Heic or ImageFormat.Jxl => ImageFormat.Jpeg,
        _ => ImageFormat.Png,
    };

    /// <summary>Returns whether decoding and encoding take several times as long as for JPEG.</summary>
    public static bool IsSlow(this ImageFormat format) =>
        format is ImageFormat.Avif or ImageFormat.Heic or ImageFormat.Jxl;

    /// <summary>Returns whether images in this format can be rendered at any resolution.</summary>
    public static bool IsVector(this ImageFormat format) => format is ImageFormat.Svg or ImageFormat.Pdf;

    /// <summary>Returns whether the format supports transparency.</summary>
    public static bool SupportsAlpha(this ImageFormat format) => format != ImageFormat.Jpeg;

    /// <summary>Returns whether the format supports animated output for any animated source image.</summary>
    public static bool SupportsAnimation(this ImageFormat format) => format is ImageFormat.Webp or ImageFormat.Gif;

    /// <summary>
    /// Returns whether output in this format preserves the animation of the given source format. PNG output is animated
    /// only if the source image is also a PNG, because clients that request PNG normally expect a still image.
    /// </summary>
    public static bool SupportsAnimationFrom(this ImageFormat format, ImageFormat source) =>
        format.SupportsAnimation() || (format, source) is (ImageFormat.Png, ImageFormat.Png);

    /// <summary>Parses the name of an output format, ignoring case. Also accepts <c>jpg</c> and <c>tif</c>.</summary>
    public static ImageFormat? Parse(ReadOnlySpan<char> name)
    {
        if (name.Equals("jpg", StringComparison.OrdinalIgnoreCase)) return ImageFormat.Jpeg;
        if (name.Equals("tif", StringComparison.OrdinalIgnoreCase)) return ImageFormat.Tiff;
        return Parse(name, OutputFormats);
    }

    /// <summary>Returns the format that has the given media type, or null if there is none.</summary>
    public static ImageFormat? FromMediaType(string? mediaType) =>
        All.Where(format => format.MediaType() == mediaType).Cast<ImageFormat?>().FirstOrDefault();

    /// <summary>
    /// Parses the name of a format that a result can have: an output format, or SVG, which requires an SVG source.
    /// </summary>
    public static ImageFormat? ParseResult(ReadOnlySpan<char> name) =>
        name.Equals("svg", StringComparison.OrdinalIgnoreCase) ? ImageFormat.Svg : Parse(name);

    /// <summary>Parses the name of an input format.</summary>
    public static ImageFormat? ParseSource(ReadOnlySpan<char> name) => Parse(name, All);

    private static ImageFormat? Parse(ReadOnlySpan<char> name, IReadOnlyList<ImageFormat> formats)
    {
        for (var i = 0; i < formats.Count; i++)
        {
            if (name.Equals(formats[i].Name(), StringComparison.OrdinalIgnoreCase)) return formats[i];
        }
        return null;
    }
}
