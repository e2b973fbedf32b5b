namespace Millrace.Imaging.Formats;

/// <summary>The table of image formats.</summary>
public static class ImageFormats
{
    // In the order of the enumeration. The default qualities of WebP and AVIF have about the SSIMULACRA 2 score of JPEG
    // quality 80, which most services use.
    private static readonly FormatInfo[] Table =
    [
        new(ImageFormat.Jpeg, "jpeg", "JPEG", "image/jpeg", ["jpg", "jpeg", "jfif", "jpe"])
        {
            Encoder = new(Quality: 80, Effort: 3, Progressive: true, Subsampling: true),
            Alias = "jpg", SideMax = 65_500, HasVipsLoader = true, IsUniversal = true, IsCandidate = true,
            SupportsAlpha = false, SupportsGrayProfile = true,
        },
        new(ImageFormat.Png, "png", "PNG", "image/png", ["png"])
        {
            Encoder = new(Quality: null, Effort: 6, Progressive: true, AlwaysLossless: true),
            HasVipsLoader = true, IsUniversal = true, IsCandidate = true, MayBeAnimated = true,
            SupportsGrayProfile = true,
        },
        new(ImageFormat.Webp, "webp", "WebP", "image/webp", ["webp"])
        {
            // Efforts up to 4 use Millrace's own encoder for most images. Higher efforts use libwebp.
            Encoder = new(Quality: 79, Effort: 3, Lossless: true),
            SideMax = 16_383, HasVipsLoader = true, IsCandidate = true, SupportsAnimation = true, MayBeAnimated = true,
        },
        new(ImageFormat.Avif, "avif", "AVIF", "image/avif", ["avif"])
        {
            // Effort 1 takes 2.5 times as long and saves 4%.
            Encoder = new(Quality: 64, Effort: 0, Lossless: true, Subsampling: true),
            SideMax = 16_383, HasVipsLoader = true, IsCandidate = true, IsSlow = true, MayBeAnimated = true,
        },
        new(ImageFormat.Gif, "gif", "GIF", "image/gif", ["gif"])
        {
            // At 300 pixels, effort 3 takes 78 ms (60 KB) and effort 6 takes 256 ms (56 KB).
            Encoder = new(Quality: null, Effort: 3, Progressive: true),
            HasVipsLoader = true, IsUniversal = true, SupportsAnimation = true, MayBeAnimated = true,
            SupportsProfile = false,
        },
        new(ImageFormat.Tiff, "tiff", "TIFF", "image/tiff", ["tiff", "tif"])
        {
            Encoder = EncoderCapabilities.Plain, Alias = "tif", HasVipsLoader = true, SupportsGrayProfile = true,
        },
        new(ImageFormat.Heic, "heic", "HEIC", "image/heic", ["heic", "heif", "hif"])
        {
            // At 1024 pixels, encoding takes 0.2 s, and the output is 53% of the size of a JPEG of similar quality.
            // Effort 1 takes three times as long and saves 3%.
            Encoder = new(Quality: 50, Effort: 0, Lossless: true, Subsampling: true),
            DefaultOutput = ImageFormat.Jpeg, SideMax = 16_384, IsSlow = true,
        },
        new(ImageFormat.Jxl, "jxl", "JPEG XL", "image/jxl", ["jxl"])
        {
            // At 1024 pixels, encoding takes 0.1 s, and the output is 73% of the size of a JPEG. Effort 5 takes twice
            // as long and saves 4%.
            Encoder = new(Quality: 86, Effort: 3, Lossless: true), DefaultOutput = ImageFormat.Jpeg, IsSlow = true,
            MayBeAnimated = true, SupportsGrayProfile = true,
        },
        new(ImageFormat.Bmp, "bmp", "BMP", "image/bmp", ["bmp", "dib"])
        {
            Encoder = EncoderCapabilities.Plain, DefaultOutput = ImageFormat.Png,
        },
        new(ImageFormat.Ico, "ico", "ICO", "image/vnd.microsoft.icon", ["ico"])
        {
            Encoder = EncoderCapabilities.Plain, DefaultOutput = ImageFormat.Png, SideMax = 256,
        },
        new(ImageFormat.Svg, "svg", "SVG", "image/svg+xml", ["svg"])
        {
            DefaultOutput = ImageFormat.Png, IsVector = true,
        },
        new(ImageFormat.Psd, "psd", "PSD", "image/vnd.adobe.photoshop", ["psd", "psb"])
        {
            DefaultOutput = ImageFormat.Png,
        },
        new(ImageFormat.Pdf, "pdf", "PDF", "application/pdf", ["pdf"])
        {
            DefaultOutput = ImageFormat.Png, IsVector = true,
        },
        CreateVideo(ImageFormat.Mp4, "mp4", "MP4", "video/mp4"),
        CreateVideo(ImageFormat.Mov, "mov", "MOV", "video/quicktime"),
        CreateVideo(ImageFormat.Webm, "webm", "WebM", "video/webm"),
        CreateVideo(ImageFormat.Matroska, "mkv", "Matroska", "video/x-matroska"),
    ];

    /// <summary>All input formats but the videos.</summary>
    public static IReadOnlyList<ImageFormat> All { get; } =
        [.. Table.Where(info => !info.IsVideo).Select(info => info.Format)];

    public static IReadOnlyList<ImageFormat> Videos { get; } = [.. Table.Select(info => info.Format).Except(All)];

    /// <summary>All formats with an encoder. HEIC and JPEG XL require their encoders to be installed.</summary>
    public static IReadOnlyList<ImageFormat> OutputFormats { get; } =
        [.. All.Where(format => format.Info().Encoder is not null)];

    /// <summary>The formats that a result can have: the output formats, and SVG for an SVG source.</summary>
    public static IReadOnlyList<ImageFormat> ResultFormats { get; } = [.. OutputFormats, ImageFormat.Svg];

    /// <summary>The display names of all input formats, for use in messages: "JPEG, PNG, … and PDF".</summary>
    public static string Titles { get; } =
        string.Join(", ", All.SkipLast(1).Select(Title)) + " and " + All[^1].Title();

    public static FormatInfo Info(this ImageFormat format) => Table[(int)format];

    public static string MediaType(this ImageFormat format) => format.Info().MediaType;

    public static string Name(this ImageFormat format) => format.Info().Name;

    public static string Title(this ImageFormat format) => format.Info().Title;

    /// <summary>The usual file extension with its dot, for example <c>.jpg</c>.</summary>
    public static string Extension(this ImageFormat format) => "." + format.Info().Extensions[0];

    /// <summary>Returns the output format for a source format if the request names none.</summary>
    public static ImageFormat ToOutputFormat(this ImageFormat source) => source.Info().DefaultOutput ?? source;

    /// <summary>Returns the options of a result format. A sanitized SVG has none.</summary>
    public static EncoderCapabilities Encoder(this ImageFormat format) =>
        format.Info().Encoder ?? EncoderCapabilities.Plain;

    public static int SideMax(this ImageFormat format) => format.Info().SideMax;

    public static bool IsSlow(this ImageFormat format) => format.Info().IsSlow;

    public static bool IsVector(this ImageFormat format) => format.Info().IsVector;

    public static bool IsVideo(this ImageFormat format) => format.Info().IsVideo;

    public static bool SupportsAlpha(this ImageFormat format) => format.Info().SupportsAlpha;

    public static bool SupportsAnimation(this ImageFormat format) => format.Info().SupportsAnimation;

    /// <summary>
    /// Returns whether output in this format preserves the animation of the given source format. PNG output is animated
    /// only if the source image is also a PNG, because clients that request PNG normally expect a still image.
    /// </summary>
    public static bool SupportsAnimationFrom(this ImageFormat format, ImageFormat source) =>
        format.SupportsAnimation() || (format, source) is (ImageFormat.Png, ImageFormat.Png);

    /// <summary>Returns the format that has the given media type, or null if there is none.</summary>
    public static ImageFormat? FromMediaType(string? mediaType) =>
        Array.Find(Table, info => info.MediaType == mediaType)?.Format;

    /// <summary>Returns the image format for a file extension without its dot, or null if there is none.</summary>
    public static ImageFormat? FromExtension(string extension) =>
        All.Select(Info).FirstOrDefault(info => info.Extensions.Contains(extension, StringComparer.OrdinalIgnoreCase))
            ?.Format;

    /// <summary>Parses the name or alias of an output format, ignoring case.</summary>
    public static ImageFormat? Parse(ReadOnlySpan<char> name) => Parse(name, OutputFormats);

    /// <summary>Parses the name or alias of one of the <see cref="ResultFormats"/>.</summary>
    public static ImageFormat? ParseResult(ReadOnlySpan<char> name) => Parse(name, ResultFormats);

    /// <summary>Parses the name or alias of an input format.</summary>
    public static ImageFormat? ParseSource(ReadOnlySpan<char> name) => Parse(name, All) ?? Parse(name, Videos);

    private static FormatInfo CreateVideo(ImageFormat format, string name, string title, string mediaType) =>
        new(format, name, title, mediaType, [name]) { DefaultOutput = ImageFormat.Jpeg, IsSlow = true, IsVideo = true };

    private static ImageFormat? Parse(ReadOnlySpan<char> name, IReadOnlyList<ImageFormat> formats)
    {
        // An enumerator would be allocated for every image URL.
        for (var i = 0; i < formats.Count; i++)
        {
            var info = formats[i].Info();
            if (name.Equals(info.Name, StringComparison.OrdinalIgnoreCase)
                || name.Equals(info.Alias ?? info.Name, StringComparison.OrdinalIgnoreCase))
            {
                return info.Format;
            }
        }
        return null;
    }
}
