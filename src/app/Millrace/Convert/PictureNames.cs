using Millrace.Imaging.Formats;

namespace Millrace.Convert;

/// <summary>What extensions say of files.</summary>
internal static class PictureNames
{
    // Pictures that are not read, or not yet: each is named with the reason when it is converted.
    private static readonly string[] Others =
    [
        "bmp", "dib", "ico", "cur", "svg", "svgz", "psd", "psb", "pdf", "jp2", "j2k",
        "jpx", "jxr", "tga", "dds", "exr", "hdr", "qoi", "pcx", "pbm", "pgm", "ppm", "pnm", "apng",
    ];

    // They begin as a TIFF does, whose first page is a stamp of the photograph.
    private static readonly string[] Raw =
    [
        "cr2", "cr3", "crw", "nef", "nrw", "arw", "srf", "sr2", "dng", "orf", "rw2", "pef", "raf", "3fr", "iiq", "erf",
    ];

    /// <summary>The format that an extension names; null when it is none that is written.</summary>
    /// <param name="extension">With its dot.</param>
    public static ImageFormat? Format(string extension) => Plain(extension) switch
    {
        "jfif" or "jpe" => ImageFormat.Jpeg,
        "heif" or "hif" => ImageFormat.Heic,
        var name => ImageFormats.Parse(name),
    };

    /// <summary>Whether an extension names a kind of picture, whoever reads it.</summary>
    /// <param name="extension">With its dot.</param>
    public static bool IsPicture(string extension) =>
        Format(extension) is not null || Others.Contains(Plain(extension)) || IsRaw(extension);

    /// <summary>Whether an extension is one of cameras for what their sensors saw.</summary>
    /// <param name="extension">With its dot.</param>
    public static bool IsRaw(string extension) => Raw.Contains(Plain(extension));

    private static string Plain(string extension) => extension.TrimStart('.').ToLowerInvariant();
}
