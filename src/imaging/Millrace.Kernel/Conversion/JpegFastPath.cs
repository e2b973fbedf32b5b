using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// The fast path for the most common request: downscaling a standard JPEG. The YCbCr planes are scaled without
/// conversion to RGB. Unsupported, corrupt or oversized images fall back to libvips.
/// </summary>
internal sealed class JpegFastPath(ImageLimits limits)
{
    /// <summary>
    /// The maximum number of output pixels. This keeps the input and output planes below 80 MB in total.
    /// </summary>
    private const long ResultPixelsMax = 4_000_000;

    /// <summary>
    /// The maximum bytes per output pixel, including encoder memory. See <see cref="ConverterMemory"/>.
    /// </summary>
    private const int PixelBytesMax = 28;

    /// <summary>
    /// Returns whether the fast path supports a transform, which may only resize, crop to cover a box, and set encoding
    /// options. The check is an allowlist, so new transform options fall back to libvips automatically.
    /// </summary>
    public static bool Supports(Transform transform, ImageFormat source) =>
        source == ImageFormat.Jpeg && transform.Gravity.Kind != GravityKind.Smart && Transform.None == transform with
        {
            Width = null,
            Height = null,
            Fit = Fit.Inside,
            Gravity = Gravity.Center,
            Centering = Centering.Exact,
            Density = 1,
            Background = null,
            Format = OutputFormat.Source,
            Quality = null,
            BytesMax = null,
            AutoQuality = null,
            Progressive = false,
            Lossless = false,
            Effort = null,
            FramesMax = null,
            KeepsDamaged = false,
            Palette = PaletteUse.Auto,
        };

    /// <summary>Converts an image on the fast path. Returns null if the image needs the libvips pipeline.</summary>
    /// <param name="bytes">The encoded image.</param>
    /// <param name="shared">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    public ConvertedImage? Convert(byte[] bytes, ImageHeader header, Transform transform, DecodeCache? shared)
    {
        if (!Supports(transform, header.Format)) return null;
        bytes = JpegRepair.Apply(bytes);
        if (header.Progressive && shared is not null) bytes = shared.GetSequentialJpeg(bytes) ?? [];
        if (JpegResizer.Open(bytes) is not { } picture || !IsSrgb(picture)) return null;
        var plan = Geometry.PlanScale(transform, picture.Width, picture.Height);
        var format = transform.GetOutputFormat(header.Format);
        if (!IsDownscaleWithinLimits(plan, picture, format)) return null;
        var place = Geometry.GetPosition(
            transform.Gravity, plan.ScaledWidth, plan.ScaledHeight, plan.CropWidth, plan.CropHeight, plan.Density,
            transform.Centering);
        return ResizeAndEncode(picture, plan, place, transform, format) is { } made
            ? new ConvertedImage(made, format, plan.CropWidth, plan.CropHeight, frames: 1, header, release: null)
            : null;
    }

    private static byte[]? ResizeAndEncode(
        JpegResizer picture, ScalePlan plan, (int X, int Y) place, Transform transform, ImageFormat format) =>
        GetJpegCoding(transform, format) is { } coding
            ? picture.ToJpeg(plan, place, GetQuality(transform), coding == JpegCoding.Optimised)
            : Encode(picture, plan, place, transform, format);

    // A profile that does not match the image's channels is ignored, as in the libvips pipeline.
    private static bool IsSrgb(JpegResizer picture)
    {
        const int spaceAt = 16;
        var profile = picture.Profile.Span;
        return profile.Length <= spaceAt + 4 || !profile[spaceAt..].StartsWith(picture.IsGray ? "GRAY"u8 : "RGB "u8)
            || SrgbProfiles.IsEquivalent(profile.ToArray(), picture.IsGray);
    }

    private bool IsDownscaleWithinLimits(ScalePlan plan, JpegResizer picture, ImageFormat format)
    {
        var pixels = (long)plan.ScaledWidth * plan.ScaledHeight;
        var bytes = ((long)picture.Width * picture.Height) + (pixels * PixelBytesMax);
        return plan.ScaledWidth < picture.Width && plan.ScaledHeight < picture.Height
            && (plan.CanvasWidth, plan.CanvasHeight) == (plan.CropWidth, plan.CropHeight)
            && pixels <= Math.Min(ResultPixelsMax, limits.OutputPixelsMax)
            && Math.Max(plan.CropWidth, plan.CropHeight) <= Math.Min(limits.OutputSideMax, format.SideMax())
            && bytes <= limits.MemoryBytesMax;
    }

    // Returns the JPEG encoding mode for the fast path's own encoder, or null if the libvips encoder is required.
    private static JpegCoding? GetJpegCoding(Transform transform, ImageFormat format)
    {
        if (format != ImageFormat.Jpeg || transform is not { Progressive: false, BytesMax: null, AutoQuality: null })
            return null;
        var effort = transform.Effort ?? EncodingDefaults.GetCapabilities(format).Effort ?? EncodingDefaults.EffortMin;
        return EncodingDefaults.JpegCoding(effort) is var coding and not JpegCoding.Trellis ? coding : null;
    }

    private static int GetQuality(Transform transform) =>
        transform.Quality ?? EncodingDefaults.GetCapabilities(ImageFormat.Jpeg).Quality!.Value;

    // Mirrors the chroma subsampling rules of the libvips encoders. Automatic quality is excluded because it may select
    // a quality that disables subsampling.
    private static bool SubsamplesChroma(Transform transform, ImageFormat format)
    {
        if (transform.Lossless || transform.AutoQuality is not null) return false;
        var quality = transform.Quality ?? EncodingDefaults.GetCapabilities(format).Quality;
        return format == ImageFormat.Webp || (format is ImageFormat.Jpeg or ImageFormat.Avif && quality < 90);
    }

    private static byte[]? Encode(
        JpegResizer picture, ScalePlan plan, (int X, int Y) place, Transform transform, ImageFormat format)
    {
        if (picture.ToPixels(plan, place, SubsamplesChroma(transform, format)) is not { } pixels) return null;
        using var image = Image.NewFromMemory(
            pixels, plan.CropWidth, plan.CropHeight, picture.IsGray ? 1 : 3, Enums.BandFormat.Uchar);
        var space = picture.IsGray ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb;
        using var made = new WorkingImage(image.Copy(interpretation: space), frames: 1);
        return Encoder.Encode(made, transform, format).Bytes;
    }
}
