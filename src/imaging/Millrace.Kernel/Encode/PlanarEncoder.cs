using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Webp;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Encodes opaque 8-bit images without metadata as JPEG, WebP or AVIF, directly from YCbCr planes. These encoders are
/// faster than those in libvips, and their JPEG and WebP files are smaller at equal quality.
/// </summary>
internal static class PlanarEncoder
{
    /// <summary>The maximum number of pixels. This keeps the planes and the encoder below 120 MB in total.</summary>
    public const long PixelsMax = 4_000_000;

    /// <summary>JPEG and AVIF have full chroma at this quality or higher. libvips uses the same threshold.</summary>
    private const int FullChromaQuality = 90;

    /// <summary>The highest effort for Millrace's WebP encoder. Higher efforts select libwebp.</summary>
    private const int WebpEffortMax = 4;

    /// <summary>Returns whether these encoders implement the format and the encoder options of a transform.</summary>
    public static bool Supports(Transform transform, ImageFormat format, bool isGray) =>
        transform.Dpi is null && format switch
        {
            ImageFormat.Jpeg => transform is { Progressive: false, Jpeg: null }
                && EncodingDefaults.JpegCoding(GetEffort(transform, format)) != JpegCoding.Trellis,
            ImageFormat.Webp => transform is { Lossless: false, NearLossless: false }
                && GetEffort(transform, format) <= WebpEffortMax,
            ImageFormat.Avif => !transform.Lossless && !isGray
                && OptionalCodecs.IsWorking(OptionalCodec.FastAvifOutput),
            _ => false,
        };

    /// <summary>
    /// Returns whether graphics may use the format's encoder. The WebP and AVIF encoders are tuned for photographs, and
    /// score up to five points below those in libvips on text and gradients.
    /// </summary>
    public static bool SuitsGraphics(ImageFormat format) => format == ImageFormat.Jpeg;

    /// <summary>Returns the chroma subsampling factor in each direction: 1 or 2.</summary>
    public static int GetSampling(Transform transform, ImageFormat format, int quality) => transform.Subsampling switch
    {
        _ when format == ImageFormat.Webp => 2,
        Subsampling.Auto => quality < FullChromaQuality ? 2 : 1,
        Subsampling.On => 2,
        _ => 1,
    };

    /// <summary>Returns whether these encoders support the pixels of a libvips image and a transform.</summary>
    public static bool Supports(Transform transform, ImageFormat format, Image image) =>
        image is { Format: Enums.BandFormat.Uchar, Bands: 1 or 3 } && image.PageHeight == image.Height
        && (long)image.Width * image.Height <= PixelsMax && Supports(transform, format, image.Bands == 1);

    /// <summary>
    /// Encodes a supported libvips image. Returns null if the result would exceed an encoder's limits.
    /// </summary>
    public static byte[]? Encode(Image image, Transform transform, ImageFormat format, int quality)
    {
        var pixels = image.WriteToMemory(out var length);
        try
        {
            using var planes = PlaneBuilder.FromPixels(
                ToSpan(pixels, length), image.Width, image.Height, GetSampling(transform, format, quality));
            return Encode(planes, transform, format, quality);
        }
        finally
        {
            NetVips.NetVips.Free(pixels);
        }
    }

    /// <summary>Encodes planes that have the sampling of <see cref="GetSampling"/>.</summary>
    /// <returns>Null if the result would exceed the encoder's limits.</returns>
    public static byte[]? Encode(PlanarImage image, Transform transform, ImageFormat format, int quality)
    {
        var effort = GetEffort(transform, format);
        return format switch
        {
            ImageFormat.Jpeg =>
                PlanesEncoder.Encode(image, quality, EncodingDefaults.JpegCoding(effort) == JpegCoding.Optimised),
            ImageFormat.Webp => EncodeWebp(image, quality),
            _ when quality > AomEncoder.QualityMax => null,
            _ => AomEncoder.Encode(image, quality, effort) is { } data ? AvifWriter.Write(data, image) : null,
        };
    }

    private static unsafe ReadOnlySpan<byte> ToSpan(nint start, ulong length) => new((void*)start, (int)length);

    private static int GetEffort(Transform transform, ImageFormat format) =>
        transform.Effort ?? format.Encoder().Effort!.Value;

    private static byte[]? EncodeWebp(PlanarImage image, int quality)
    {
        foreach (var plane in image.Planes) plane.RepeatEdges();
        SamplePlane[] planes = [.. image.Planes.Select(plane => new SamplePlane(plane.Samples, plane.Stride))];
        // WebP has no grayscale mode. With a stride of 0, one neutral row serves as a whole chroma plane.
        var neutral = new SamplePlane(Enumerable.Repeat((byte)128, planes[0].Stride).ToArray(), 0);
        var (cb, cr) = image.IsGray ? (neutral, neutral) : (planes[1], planes[2]);
        return WebpEncoder.Encode(planes[0], cb, cr, image.Width, image.Height, quality);
    }
}
