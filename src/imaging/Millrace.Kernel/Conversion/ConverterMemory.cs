using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Sandbox;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Estimates the memory that a conversion needs, and releases free heap memory so that a long-lived kernel does not
/// stay at its peak size.
/// </summary>
internal static class ConverterMemory
{
    // Memory use in bytes per pixel, measured at 4 to 74 megapixels and rounded up. The values for output formats
    // include the encoded data and one filter. The Planes constant is the additional memory for decoding an AVIF grid.
    // The Streamed constant applies to source images that are decoded a few rows at a time.
    private const int Result = 10;
    private const int TransparentResult = 15;
    private const int LosslessWebp = 28;
    private const int Avif = 27;
    private const int TransparentAvif = 40;
    private const int LosslessAvif = 44;
    private const int Heic = 28;
    private const int LosslessHeic = 40;
    private const int Jxl = 68;
    private const int LosslessJxl = 110;
    private const int Bmp = 16;
    private const int Planes = 6;
    private const int UntiledAvifSource = 20;
    private const int SvgFilters = 12;
    private const int Streamed = 1;
    private const int Held = 4;

    // Bytes per pixel for a decoder outside libvips: its own pixel buffer plus the copy that is passed to libvips.
    private const int Foreign = 12;

    // The histogram from which a palette is chosen grows with the colors of one frame, up to a maximum.
    private const int Histogram = 32;
    private const long HistogramBytesMax = 90_000_000;

    /// <summary>Estimates the bytes needed by a raster decoder outside libvips, or returns 0 for libvips.</summary>
    public static long EstimateDecoder(ImageHeader header) =>
        header.Format.Info().HasVipsLoader ? 0 : header.PixelsPerFrame * Foreign;

    /// <summary>Estimates the peak memory of a conversion in bytes.</summary>
    /// <param name="source">The source image, opened for this transform.</param>
    /// <param name="format">The output format.</param>
    /// <param name="resultPixels">The total number of pixels in all output frames.</param>
    public static long Estimate(SourceImage source, Transform transform, ImageFormat format, long resultPixels)
    {
        var pixels = (long)source.Width * source.Height;
        // Random access loads all frames. Sequential access loads one frame, or only a few rows for most formats.
        var isSmart = transform.Crop is not null && (transform.CropGravity ?? transform.Gravity).IsDetected;
        var isTurned = source.IsOriented && (transform.Crop is not null || resultPixels >= pixels);
        var isHeld = transform.Trim is not null || isSmart || isTurned || source.IsPageSelection;
        var held = pixels * source.Frames * GetBufferedBytesPerPixel(source.PixelBytes);
        var decoder = pixels * GetSourceBytesPerPixel(source);
        var input = isHeld ? Math.Max(decoder, held) : decoder + GetCropBytes(source, transform);
        var depth = source.IsHighBitDepth ? 2 * Held : 0;
        return input + (resultPixels * (GetResultBytesPerPixel(transform, format, source.HasAlpha) + depth));
    }

    /// <summary>Estimates the peak memory for an image that is scaled as planes.</summary>
    public static long Estimate(IPlanarSource source, Transform transform, ImageFormat format, long resultPixels) =>
        ((long)source.Size.Width * source.Size.Height * source.PixelBytes)
        + Math.Max(
            Math.Min(resultPixels, Route.PixelsMax) * Avif,
            resultPixels * (GetResultBytesPerPixel(transform, format, hasAlpha: false) + Held));

    /// <summary>Estimates the peak memory for a vector image, which is rendered at the output size.</summary>
    public static long Estimate(VectorRenderer source, Transform transform, ImageFormat format, long resultPixels)
    {
        var drawing = (2 * Held) + (source is SvgRenderer { MayUseFilters: true } ? SvgFilters : 0);
        return resultPixels * (GetResultBytesPerPixel(transform, format, source.HasAlpha) + drawing);
    }

    /// <summary>Estimates the additional memory for choosing a palette.</summary>
    public static long EstimatePalette(Transform transform, ImageFormat format, long framePixels) =>
        (format, transform.Palette) is (ImageFormat.Gif, _) or (ImageFormat.Png, PaletteUse.Always)
            ? Math.Min(framePixels * Histogram, HistogramBytesMax)
            : 0;

    private static int GetResultBytesPerPixel(Transform transform, ImageFormat format, bool hasAlpha) =>
        transform.OrFormats.Formats.Prepend(format)
            .Max(each => GetOutputBytesPerPixel(each, transform.Lossless, hasAlpha))
        + (ConversionSteps.CountCopies(transform) * Held);

    // Returns the size in bytes of the cropped region of all frames.
    private static long GetCropBytes(SourceImage source, Transform transform) =>
        transform.Crop is not null && Geometry.GetCropRegion(transform, source.Width, source.Height) is { } region
            ? (long)region.Width * region.Height * source.Frames * source.PixelBytes
            : 0;

    // Adds 50% because a processing step can keep its input in memory while it produces its output.
    private static int GetBufferedBytesPerPixel(int pixelBytes) => ((pixelBytes * 3) + 1) / 2;

    private static int GetSourceBytesPerPixel(SourceImage source) => source.Header switch
    {
        { Format: ImageFormat.Avif } => source.IsAvifGrid ? source.PixelBytes + Planes : UntiledAvifSource,
        { Format: ImageFormat.Jpeg or ImageFormat.Tiff } or { Format: ImageFormat.Png, Progressive: false } => Streamed,
        _ => GetBufferedBytesPerPixel(source.PixelBytes),
    };

    private static int GetOutputBytesPerPixel(ImageFormat format, bool isLossless, bool hasAlpha) =>
        (format, isLossless) switch
        {
            (ImageFormat.Avif, true) => LosslessAvif,
            (ImageFormat.Avif, _) => hasAlpha ? TransparentAvif : Avif,
            (ImageFormat.Webp, true) => LosslessWebp,
            (ImageFormat.Heic, _) => isLossless ? LosslessHeic : Heic,
            (ImageFormat.Jxl, _) => isLossless || hasAlpha ? LosslessJxl : Jxl,
            (ImageFormat.Bmp, _) => Bmp,
            _ => hasAlpha ? TransparentResult : Result,
        };

    /// <summary>
    /// Returns free native heap pages to the operating system. Otherwise, a kernel's memory use would remain at its
    /// peak.
    /// </summary>
    public static void Trim() => _ = Posix.malloc_trim(0);

    /// <summary>
    /// Frees the images that a failed conversion has left to the finalizer. The garbage collector does not know how
    /// much native memory they hold, and small files would not make it run.
    /// </summary>
    public static void FreeAbandonedImages()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
    }

    /// <summary>
    /// Releases free memory of both the managed and native heaps. This runs a full garbage collection, so it is too
    /// slow for every image.
    /// </summary>
    public static void Release()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        Trim();
    }
}
