namespace Millrace.Imaging.Formats;

/// <summary>What several places need to know of each <see cref="ImageFormat"/>: names, media type, abilities.</summary>
public static class ImageFormats
{
    /// <summary>Every format that is read, in declaration order.</summary>
    public static IReadOnlyList<ImageFormat> All { get; } = Enum.GetValues<ImageFormat>();

    /// <summary>
    /// The formats that a result may have, in declaration order; HEIC and JPEG XL where the machine has their encoders.
    /// </summary>
    public static IReadOnlyList<ImageFormat> Written { get; } = [.. All.Where(format => format <= ImageFormat.Jxl)];

    /// <summary>All that are read, as a sentence has them: JPEG, PNG, … and PDF.</summary>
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

    /// <summary>The name as it is written in a sentence: JPEG, PNG, WebP, …, JPEG XL, …</summary>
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
    /// The format of a result that is to have its source's: that itself where every machine writes and every browser
    /// shows it, else JPEG for what is mostly photographs, and PNG for drawings.
    /// </summary>
    public static ImageFormat AsWritten(this ImageFormat source) => source switch
    {
        <= ImageFormat.Tiff => source,
        ImageFormat.Heic or ImageFormat.Jxl => ImageFormat.Jpeg,
        _ => ImageFormat.Png,
    };

    /// <summary>Whether its decoder and its encoder take several times as long as those of JPEG.</summary>
    public static bool IsSlow(this ImageFormat format) =>
        format is ImageFormat.Avif or ImageFormat.Heic or ImageFormat.Jxl;

    /// <summary>Whether an encoded file of this format can hold transparent pixels.</summary>
    public static bool HoldsAlpha(this ImageFormat format) => format != ImageFormat.Jpeg;

    /// <summary>Whether Millrace writes more than one frame in this format.</summary>
    public static bool HoldsAnimation(this ImageFormat format) => format is ImageFormat.Webp or ImageFormat.Gif;

    /// <summary>
    /// Whether a result of this format moves where its source does. An animated PNG stays one; everything else becomes
    /// a still PNG, as whoever asks for PNG expects.
    /// </summary>
    public static bool HoldsAnimationOf(this ImageFormat format, ImageFormat source) =>
        format.HoldsAnimation() || (format, source) is (ImageFormat.Png, ImageFormat.Png);

    /// <summary>
    /// Parses the name of a format that is written (<c>jpg</c> and <c>tif</c> are taken too), in any case.
    /// </summary>
    public static ImageFormat? Parse(ReadOnlySpan<char> name)
    {
        if (name.Equals("jpg", StringComparison.OrdinalIgnoreCase)) return ImageFormat.Jpeg;
        if (name.Equals("tif", StringComparison.OrdinalIgnoreCase)) return ImageFormat.Tiff;
        return Parse(name, Written);
    }

    /// <summary>Parses the name of any format that is read.</summary>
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
