using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// What an image takes of a kernel's memory; and keeps the C heap of a long-lived kernel from growing with the largest
/// it ever saw.
/// </summary>
internal static class ConverterMemory
{
    // Bytes a pixel, measured at 50 and 74 million and rounded up: of results, with what is encoded and with a filter;
    // of what an AVIF's decoder holds beside its pixels; of sources that stream, whose rows are few.
    private const int Result = 10;
    private const int LosslessWebp = 28;
    private const int Avif = 27;
    private const int TransparentAvif = 40;
    private const int LosslessAvif = 44;
    private const int Heic = 28;
    private const int LosslessHeic = 40;
    private const int Jxl = 68;
    private const int LosslessJxl = 110;
    private const int Planes = 6;
    private const int Streamed = 1;
    private const int Held = 4;

    // Of a decoder that is not libvips': its pixels, and what is handed on.
    private const int Foreign = 12;

    private const int TrimThresholdBytes = 4 * 1024 * 1024;
    private const int TrimThresholdPixels = 8_000_000;

    /// <summary>What it takes to have a source decoded for libvips; nothing where libvips reads it.</summary>
    /// <param name="header">Of the source. Drawings have no pixels yet.</param>
    public static long OfDecoder(ImageHeader header) =>
        header.Format is <= ImageFormat.Tiff or ImageFormat.Svg or ImageFormat.Pdf
            ? 0
            : header.PixelsPerFrame * Foreign;

    /// <summary>What it takes to make a result of this source.</summary>
    /// <param name="source">Opened for the transform.</param>
    /// <param name="transform">What is made.</param>
    /// <param name="format">Of the result.</param>
    /// <param name="resultPixels">In all frames.</param>
    public static long Estimate(Source source, Transform transform, ImageFormat format, long resultPixels)
    {
        var pixels = (long)source.Width * source.Height;
        // Read in any order, all frames are there at once; else one is, and of most formats only some rows.
        var isSmart = transform.Crop is not null
            && (transform.CropGravity ?? transform.Gravity).Kind == GravityKind.Smart;
        var isTurned = source.IsOriented && (transform.Crop is not null || resultPixels >= pixels);
        var held = transform.Trim is not null || isSmart || isTurned || source.IsPart
            ? pixels * source.Frames * Whole(source.PixelBytes)
            : (pixels * OfSource(source.Header, source.PixelBytes)) + Cropped(source, transform);
        var encoding = transform.OrFormats.Formats().Prepend(format)
            .Max(each => OfResult(each, transform.Lossless, source.HasAlpha));
        return held + (resultPixels * (encoding + Beside(source, transform)));
    }

    // What is held of a result beside what one encoder needs.
    private static int Beside(Source source, Transform transform)
    {
        var isEncodedAgain = transform.OrFormats != FormatSet.None || transform.AutoQuality is not null
            || transform.BytesMax is not null;
        // A watermark that may cover all of it is laid on a copy.
        var isCovered = transform.Watermark is { Tiles: not null } or { Size: not null };
        return (isEncodedAgain ? Held : 0) + (isCovered ? 2 * Held : 0) + (source.IsDeep ? 2 * Held : 0);
    }

    // What a crop leaves of each frame.
    private static long Cropped(Source source, Transform transform) =>
        transform.Crop is not null && Geometry.CropRegion(transform, source.Width, source.Height) is { } region
            ? (long)region.Width * region.Height * source.Frames * source.PixelBytes
            : 0;

    // A step may hold what it changes while it makes the next.
    private static int Whole(int pixelBytes) => ((pixelBytes * 3) + 1) / 2;

    private static int OfSource(ImageHeader header, int pixelBytes) => header switch
    {
        { Format: ImageFormat.Avif } => pixelBytes + Planes,
        { Format: ImageFormat.Jpeg or ImageFormat.Tiff } or { Format: ImageFormat.Png, Progressive: false } => Streamed,
        _ => Whole(pixelBytes),
    };

    private static int OfResult(ImageFormat format, bool isLossless, bool hasAlpha) => (format, isLossless) switch
    {
        (ImageFormat.Avif, true) => LosslessAvif,
        (ImageFormat.Avif, _) => hasAlpha ? TransparentAvif : Avif,
        (ImageFormat.Webp, true) => LosslessWebp,
        (ImageFormat.Heic, _) => isLossless ? LosslessHeic : Heic,
        (ImageFormat.Jxl, _) => isLossless || hasAlpha ? LosslessJxl : Jxl,
        _ => Result,
    };

    /// <summary>Whether an image took so many pages that the next one is not to find them taken.</summary>
    public static bool IsLarge(ConversionRequest request, ConvertedImage? result) =>
        request.Source.Length >= TrimThresholdBytes || result?.Source.PixelsPerFrame >= TrimThresholdPixels;

    /// <summary>
    /// Gives freed pages back. The small images that follow would otherwise keep them, and every kernel would stay as
    /// large as its largest image made it.
    /// </summary>
    public static void Trim() => _ = Posix.malloc_trim(0);

    /// <summary>Gives back the free pages of the managed heap too. A full collection: for an idle kernel.</summary>
    public static void Release()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        Trim();
    }
}
