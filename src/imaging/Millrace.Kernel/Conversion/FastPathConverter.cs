using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Planes;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.FastPath;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// The fast path for the most common request: downscaling an opaque JPEG, PNG, AVIF or HEIC. The YCbCr planes are
/// scaled and encoded without conversion to RGB. Unsupported, corrupt or oversized images fall back to libvips.
/// </summary>
internal sealed class FastPathConverter(ImageLimits limits)
{
    /// <summary>
    /// The maximum bytes per output pixel, including encoder memory. See <see cref="ConverterMemory"/>.
    /// </summary>
    private const int PixelBytesMax = 28;

    /// <summary>
    /// Returns whether the fast path supports a transform, which may only resize, crop to cover a box, and set encoding
    /// options. The check is an allowlist, so new transform options fall back to libvips automatically.
    /// </summary>
    public static bool Supports(Transform transform) =>
        transform is { Gravity.Kind: not GravityKind.Smart, Metadata: not MetadataPolicy.Keep }
        && Transform.None == transform with
        {
            Width = null,
            Height = null,
            Fit = Fit.Inside,
            Enlarge = false,
            Gravity = Gravity.Center,
            Centering = Centering.Exact,
            Density = 1,
            Background = null,
            Fill = null,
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
            Metadata = MetadataPolicy.Strip,
        };

    /// <summary>Converts an image on the fast path. Returns null if the image needs the libvips pipeline.</summary>
    /// <param name="bytes">The encoded image.</param>
    /// <param name="shared">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    public ConvertedImage? Convert(byte[] bytes, ImageHeader header, Transform transform, DecodeCache? shared)
    {
        var format = transform.GetOutputFormat(header.Format);
        if (!Supports(transform) || Open(bytes, header, transform, format, shared) is not { } source) return null;
        var plan = Geometry.PlanScale(transform, source.Size.Width, source.Size.Height);
        if (!IsDownscaleWithinLimits(plan, source, format)) return null;
        if (transform.Metadata == MetadataPolicy.Copyright && source.MayHaveCopyright()) return null;
        var place = Geometry.GetPosition(
            transform.Gravity, plan.ScaledWidth, plan.ScaledHeight, plan.CropWidth, plan.CropHeight, plan.Density,
            transform.Centering);
        var sampling = SubsamplesChroma(transform, format) && !NeedsProfile(source.Profile, isGray: false) ? 2 : 1;
        using var planes = source.Resize(plan, place, sampling);
        if (planes is null) return null;
        var made = Encode(planes, source.Profile, transform with { Metadata = MetadataPolicy.Strip }, format);
        return new ConvertedImage(made, format, plan.CropWidth, plan.CropHeight, frames: 1, header, release: null);
    }

    // Rounding to YCbCr changes colors by up to two levels. That is negligible only if the source or the output is
    // lossy, and AVIF and HEIC sources can be lossless.
    private static IPlanarSource? Open(
        byte[] bytes, ImageHeader header, Transform transform, ImageFormat format, DecodeCache? shared) =>
        header.Format switch
        {
            ImageFormat.Jpeg => JpegSource.Open(bytes, header, shared),
            _ when transform.Lossless || format is not (ImageFormat.Jpeg or ImageFormat.Webp or ImageFormat.Avif) =>
                null,
            _ when ContentHeuristics.IsGraphic(bytes.Length, header) && !PlanarEncoder.SuitsGraphics(format) => null,
            _ when AnimatedAvif.IsNeeded(header, transform.GetMaxOutputFrames(header.Format)) => null,
            ImageFormat.Png when header.Frames == 1 => PngSource.Open(bytes, header),
            ImageFormat.Avif or ImageFormat.Heic => HeifSource.Open(bytes, header),
            _ => null,
        };

    // A profile that does not match the image's channels is ignored, as in the libvips pipeline.
    private static bool NeedsProfile(ReadOnlyMemory<byte> profile, bool isGray)
    {
        const int spaceAt = 16;
        return profile.Length > spaceAt + 4 && profile.Span[spaceAt..].StartsWith(isGray ? "GRAY"u8 : "RGB "u8)
            && !SrgbProfiles.IsEquivalent(profile.ToArray(), isGray);
    }

    private bool IsDownscaleWithinLimits(ScalePlan plan, IPlanarSource source, ImageFormat format)
    {
        var (width, height) = source.Size;
        var pixels = (long)plan.ScaledWidth * plan.ScaledHeight;
        var bytes = ((long)width * height * source.PixelBytes) + (pixels * PixelBytesMax);
        return plan.ScaledWidth < width && plan.ScaledHeight < height
            && (plan.CanvasWidth, plan.CanvasHeight) == (plan.CropWidth, plan.CropHeight)
            && pixels <= Math.Min(PlanarEncoder.PixelsMax, limits.OutputPixelsMax)
            && Math.Max(plan.CropWidth, plan.CropHeight) <= Math.Min(limits.OutputSideMax, format.SideMax())
            && bytes <= limits.MemoryBytesMax;
    }

    // Automatic quality is excluded because it may select a quality that disables subsampling.
    private static bool SubsamplesChroma(Transform transform, ImageFormat format) =>
        transform is { Lossless: false, AutoQuality: null }
        && format is ImageFormat.Jpeg or ImageFormat.Webp or ImageFormat.Avif
        && PlanarEncoder.GetSampling(transform, format, GetQuality(transform, format)) == 2;

    private static int GetQuality(Transform transform, ImageFormat format) =>
        transform.Quality ?? format.Encoder().Quality!.Value;

    private static byte[] Encode(
        PlanarImage planes, ReadOnlyMemory<byte> profile, Transform transform, ImageFormat format)
    {
        var needsProfile = NeedsProfile(profile, planes.IsGray);
        var isDirect = !needsProfile && transform is { BytesMax: null, AutoQuality: null }
            && PlanarEncoder.Supports(transform, format, planes.IsGray);
        if (isDirect && PlanarEncoder.Encode(planes, transform, format, GetQuality(transform, format)) is { } direct)
            return direct;
        using var image = Image.NewFromMemory(
            planes.ToPixels(), planes.Width, planes.Height, planes.Planes.Count, Enums.BandFormat.Uchar);
        var space = planes.IsGray ? Enums.Interpretation.Bw : Enums.Interpretation.Srgb;
        using var made = new WorkingImage(image.Copy(interpretation: space), frames: 1);
        if (needsProfile)
        {
            made.Apply(pixels => Colors.WithProfile(pixels, profile.ToArray()));
            made.Apply(Colors.ToSrgb);
        }
        return Encoder.Encode(made, transform, format).Bytes;
    }
}
