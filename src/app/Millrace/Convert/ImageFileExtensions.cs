using Millrace.Imaging.Formats;

namespace Millrace.Convert;

/// <summary>Classifies files by extension. All methods expect the extension with its leading dot.</summary>
internal static class ImageFileExtensions
{
    // Extensions of other image formats. These files are treated as images, so that an unsupported one is reported with
    // a reason instead of being skipped.
    private static readonly string[] Others =
    [
        "cur", "svgz", "jp2", "j2k", "jpx", "jxr", "tga", "dds", "exr", "hdr", "qoi", "pcx", "pbm", "pgm", "ppm", "pnm",
        "apng",
    ];

    // Camera RAW files look like TIFF files, but their first page is only a thumbnail.
    private static readonly string[] Raw =
    [
        "cr2", "cr3", "crw", "nef", "nrw", "arw", "srf", "sr2", "dng", "orf", "rw2", "pef", "raf", "3fr", "iiq", "erf",
    ];

    /// <summary>Returns the result format for an extension, or null if no result can have that extension.</summary>
    public static ImageFormat? GetFormat(string extension) =>
        ImageFormats.FromExtension(Normalize(extension)) is { } format && ImageFormats.ResultFormats.Contains(format)
            ? format
            : null;

    /// <summary>Determines whether an extension belongs to an image format, supported or not.</summary>
    public static bool IsImage(string extension) =>
        ImageFormats.FromExtension(Normalize(extension)) is not null || IsUnsupported(extension);

    /// <summary>Determines whether an extension belongs to an image format that Millrace cannot read.</summary>
    public static bool IsUnsupported(string extension) => Others.Contains(Normalize(extension)) || IsRaw(extension);

    /// <summary>Determines whether an extension belongs to a camera RAW format.</summary>
    public static bool IsRaw(string extension) => Raw.Contains(Normalize(extension));

    private static string Normalize(string extension) => extension.TrimStart('.').ToLowerInvariant();
}
