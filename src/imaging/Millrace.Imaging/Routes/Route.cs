using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Routes;

/// <summary>
/// The code that converts an image. Scaling and encoding are each done either on YCbCr planes or by libvips, and the
/// steps between them accept both kinds of image.
/// </summary>
/// <param name="Scaling">Why libvips decodes and scales the image.</param>
/// <param name="Encoding">Why libvips encodes the result.</param>
public readonly record struct Route(RouteReason Scaling, RouteReason Encoding)
{
    /// <summary>
    /// The most pixels for shortcuts that need more memory than libvips. This keeps them below 120 MB in total.
    /// </summary>
    public const long PixelsMax = 4_000_000;

    // The prediction modes of a larger photo are likely to exceed the 512 KiB that the WebP format allows for them.
    private const long WebpPixelsMax = 25_000_000;

    // The pixels and the file must each fit an array.
    private const long JpegPixelsMax = 250_000_000;

    // All frames of an animation are in memory while they are compared and encoded.
    private const long AnimationPixelsMax = 16_000_000;

    /// <summary>The highest effort for Millrace's WebP encoder. Higher efforts select libwebp.</summary>
    private const int WebpEffortMax = 4;

    public bool ScalesPlanes => Scaling == RouteReason.None;

    public bool EncodesPlanes => Encoding == RouteReason.None;

    /// <summary>The name in metrics and explanations.</summary>
    public string Name => (ScalesPlanes, EncodesPlanes) switch
    {
        (true, true) => "fast",
        (true, false) => "fast_scaler",
        (false, true) => "fast_encoder",
        _ => "general",
    };

    /// <summary>The first reason for using libvips.</summary>
    public RouteReason Reason => ScalesPlanes ? Encoding : Scaling;

    /// <summary>Chooses the route of a conversion. No other code decides between the planes and libvips.</summary>
    public static Route Choose(Transform transform, RouteFacts facts)
    {
        var size = facts.Source.GetOrientedSize(transform.AutoOrient);
        var area = Geometry.GetCropRegion(transform, size.Width, size.Height) ?? new(0, 0, size.Width, size.Height);
        var plan = DecodeSize.PlanUpright(transform, area.Width, area.Height).Plan;
        var result = facts.Result ?? new(Geometry.GetResultSize(transform, size.Width, size.Height).Pixels);
        var scaling = CheckSource(facts) ?? CheckSteps(transform, facts)
            ?? CheckScale(transform, facts, plan, transform.Turn(area.Width, area.Height))
            ?? CheckSize(transform, facts, plan) ?? facts.Rejection;
        return new(
            scaling, CheckResult(transform, facts, result) ?? CheckEncoder(transform, facts) ?? RouteReason.None);
    }

    private static RouteReason? CheckSource(RouteFacts facts) => facts.Source.Format switch
    {
        _ when facts.Frames > 1 => RouteReason.Animation,
        ImageFormat.Png or ImageFormat.Webp when facts.Source.Frames > 1 => RouteReason.Animation,
        ImageFormat.Jpeg or ImageFormat.Png or ImageFormat.Tiff => null,
        ImageFormat.Webp or ImageFormat.Avif or ImageFormat.Heic =>
            facts.HasDecoder ? null : RouteReason.MissingLibrary,
        _ => RouteReason.SourceFormat,
    };

    // A JPEG is always decoded to 8 bits, so it has no depth to keep. Its profile and metadata are copied afterwards.
    private static RouteReason? CheckSteps(Transform transform, RouteFacts facts) => ConversionSteps.FindWithout(
        StepTraits.ScalesPlanes,
        facts.Source.Format == ImageFormat.Jpeg
            ? transform with { KeepsDepth = false, Color = ColorPolicy.Srgb, Metadata = MetadataPolicy.Strip }
            : transform)?.Reason;

    // Rounding to YCbCr changes colors by up to two levels, which is negligible only if the source or the output is
    // lossy. Only JPEG sources are known to be lossy.
    private static RouteReason? CheckScale(
        Transform transform, RouteFacts facts, ScalePlan plan, (int Width, int Height) size)
    {
        var isJpeg = facts.Source.Format == ImageFormat.Jpeg;
        var isLossy = IsLossy(transform, facts.Format);
        var isReduced = plan.ScaledWidth < size.Width && plan.ScaledHeight < size.Height;
        if (isJpeg) return isReduced || isLossy ? null : RouteReason.NotReduced;
        if (!isReduced) return RouteReason.NotReduced;
        return isLossy ? null : RouteReason.LosslessOutput;
    }

    // libvips streams a large image. Planes need less memory only if they reach the encoder without becoming RGB.
    private static RouteReason? CheckSize(Transform transform, RouteFacts facts, ScalePlan plan)
    {
        var scaled = new ResultFacts((long)plan.ScaledWidth * plan.ScaledHeight);
        return scaled.Pixels <= PixelsMax || (ConversionSteps.AllHave(StepTraits.SubsamplesEarly, transform, plan)
            && (CheckResult(transform, facts, scaled) ?? CheckEncoder(transform, facts)) is null)
            ? null
            : RouteReason.Size;
    }

    private static RouteReason? CheckResult(Transform transform, RouteFacts facts, ResultFacts result) => result switch
    {
        _ when !HasEncoder(facts.Format) => RouteReason.OutputFormat,
        _ when transform.Lossless || transform.NearLossless => RouteReason.LosslessOutput,
        _ when (transform.Metadata == MetadataPolicy.Keep || facts.KeepsProfile) && !CanKeepMetadata(facts, result) =>
            RouteReason.Metadata,
        _ when facts.Frames > 1 && (!result.IsVideo || result.Pixels * facts.Frames > AnimationPixelsMax) =>
            RouteReason.Animation,
        { HasAlpha: true } when facts.Format != ImageFormat.Webp => RouteReason.Transparency,
        { HasSpecialColors: true } => RouteReason.Metadata,
        _ when result.Pixels > GetPixelsMax(facts, result) => RouteReason.Size,
        _ => CheckGraphic(facts),
    };

    // A smaller result is scaled as planes anyway, and libwebp reproduces the dark colors of a profile more exactly.
    private static bool CanKeepMetadata(RouteFacts facts, ResultFacts result) =>
        facts is { Format: ImageFormat.Jpeg or ImageFormat.Webp, Frames: 1 } && result.Pixels > PixelsMax;

    private static long GetPixelsMax(RouteFacts facts, ResultFacts result) => facts switch
    {
        { Format: ImageFormat.Jpeg } => JpegPixelsMax,
        { Format: ImageFormat.Webp, Frames: 1 } when !result.HasAlpha => WebpPixelsMax,
        _ => PixelsMax,
    };

    private static RouteReason? CheckEncoder(Transform transform, RouteFacts facts)
    {
        var effort = transform.Effort ?? facts.Format.Encoder().Effort!.Value;
        var isSupported = transform.Dpi is null && facts.Format switch
        {
            ImageFormat.Jpeg => transform.Jpeg is null,
            ImageFormat.Webp => effort <= WebpEffortMax,
            _ => SuitsLibaom(transform, facts, effort),
        };
        if (!isSupported) return RouteReason.EncoderOption;
        return facts is { Format: ImageFormat.Avif, HasAvifEncoder: false } ? RouteReason.MissingLibrary : null;
    }

    // With more effort, the newer libaom in libvips needs an eighth fewer bytes for a photo than an untuned one.
    private static bool SuitsLibaom(Transform transform, RouteFacts facts, int effort) =>
        !(transform.Quality > facts.AvifQualityMax) && (facts.HasAvifTuning || facts.IsGraphic || effort == 0);

    // The WebP encoder is tuned for photographs, and scores up to five points below libwebp on text and gradients.
    private static RouteReason? CheckGraphic(RouteFacts facts) =>
        facts is { IsGraphic: true, Format: ImageFormat.Webp } ? RouteReason.Graphic : null;

    private static bool IsLossy(Transform transform, ImageFormat format) =>
        transform is { Lossless: false, NearLossless: false }
            && transform.OrFormats.Formats.Prepend(format).All(HasEncoder);

    private static bool HasEncoder(ImageFormat format) =>
        format is ImageFormat.Jpeg or ImageFormat.Webp or ImageFormat.Avif;
}
