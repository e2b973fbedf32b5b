using static Millrace.Imaging.Formats.Tiff.TiffPhotometric;

namespace Millrace.Imaging.Formats.Tiff;

/// <summary>Names the TIFF features that libvips cannot read, even after <see cref="TiffRelabeling"/>.</summary>
public static class TiffSupport
{
    private const int TileWidthMax = 8192;

    /// <summary>Returns null if the page is readable.</summary>
    public static ProbeError? Check(TiffLayout page) => (DescribeCompression(page) ?? DescribeSamples(page)) is { } kind
        ? ProbeError.UnsupportedVariant(
            "TIFF data " + kind, "save the image as RGB with 8 or 16 bits, and with LZW, Deflate or no compression")
        : null;

    private static string? DescribeCompression(TiffLayout page) => page.Compression switch
    {
        TiffLayout.OldJpeg when page.JpegStream is null => "compressed as old-style JPEG in separate parts",
        34712 or 33003 or 33005 => "compressed as JPEG 2000",
        34925 => "compressed with LZMA",
        50000 => "compressed with Zstandard",
        34887 => "compressed with LERC",
        34661 or 34715 => "compressed with JBIG",
        50002 or 52546 => "compressed as JPEG XL",
        _ => null,
    };

    private static string? DescribeSamples(TiffLayout page)
    {
        var depth = FormattableString.Invariant($"with {page.BitsPerSample} bits per sample");
        return page switch
        {
            { Photometric: YCbCr, IsPlanar: true, IsSubsampled: true, IsJpeg: false } => "with subsampled planar YCbCr",
            { HasTiledPlanes: true, HasPlainColors: false } => "with tiled planes that are not RGB, gray or CMYK",
            { BitsPerSample: > 16 and not 32 } => depth,
            { IsSigned: true, BitsPerSample: not (8 or 16 or 32) } => depth + " that are signed",
            { IsSigned: true, IsPremultiplied: true } => "with signed samples and premultiplied alpha",
            { IsPacked: true, IsJpeg: true } => depth + " in JPEG",
            { IsPacked: true, IsPlanar: true, HasTiledPlanes: false } => depth + " in separate planes",
            { IsPacked: true, HasPlainColors: false } => depth + " that are not RGB, gray or CMYK",
            { IsPacked: true } when page.TileWidth * TiffRelabeling.CountDigits(page) > TileWidthMax =>
                depth + " in large tiles",
            _ => null,
        };
    }
}
