using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Jpeg.Codec;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using Millrace.Kernel.Svg;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Converts one image in the current process. Limits are checked against the header before any pixels are decoded.
/// Expected failures are returned, not thrown.
/// </summary>
internal sealed class Converter
{
    private readonly ImageLimits _limits;

    public Converter(ImageLimits limits)
    {
        _limits = limits;
        Vips.Initialize();
        TiffWarnings.Listen();
    }

    /// <summary>Inspects the source image or applies the main transform, as the request specifies.</summary>
    /// <param name="request">The request. The caller submits its additional transforms separately.</param>
    /// <param name="pixels">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
    public ConversionOutcome Convert(ConversionRequest request, DecodeCache? pixels = null)
    {
        var check = SourceCheck.Check(request.Source.Span, request.Workload, _limits);
        if (check.Failure is { } refused) return ConversionOutcome.From(refused, check.Reason);
        var header = check.Header!;
        try
        {
            if (request.Transform.Format == ImageFormat.Svg) return SvgRequests.Sanitize(request, header, _limits);
            var (prepared, warnings) = SvgRequests.Prepare(request, header, _limits);
            var outcome = ConvertPrepared(prepared, header, pixels);
            if (outcome.Image is not { } image) return outcome;
            image.Warnings |= warnings;
            if (AnimatedAvif.IsNeeded(header, request.Workload.GetMaxOutputFrames(header.Format))
                && !AnimatedAvif.CanDecode(GetArray(request.Source)))
            {
                image.Warnings |= ImageWarnings.AvifAnimation;
            }

            return outcome;
        }
        catch (ImageDecodeException exception)
        {
            return ConversionOutcome.From(exception.Failure, exception.Reason);
        }
    }

    private ConversionOutcome ConvertPrepared(ConversionRequest request, ImageHeader header, DecodeCache? pixels)
    {
        var outcome = Convert(request, header, pixels, keepsDamaged: false);
        if (outcome.Failure is ConversionFailure.Damaged or ConversionFailure.WatermarkUnreadable
            && Repair(request) is { } repaired)
        {
            outcome = Convert(repaired, header, pixels: null, keepsDamaged: false);
        }
        return request.Transform.KeepsDamaged && outcome.Failure == ConversionFailure.Damaged
            ? Convert(request, header, pixels: null, keepsDamaged: true)
            : outcome;
    }

    // Returns null if no image has a fault that browsers ignore. Looking for one is slow, so this follows a failure.
    private ConversionRequest? Repair(ConversionRequest request)
    {
        List<byte[]> images = [GetArray(request.Source), .. WatermarkImages.Unpack(request.Watermark.Span)];
        var repaired = images.ConvertAll(image => Repair(image) ?? image);
        return repaired.SequenceEqual(images)
            ? null
            : request with { Source = repaired[0], Watermark = WatermarkImages.Pack(repaired[1..]) };
    }

    private byte[]? Repair(byte[] image) => SourceCheck.Check(image, framesUsedMax: 1, _limits) switch
    {
        { Failure: null, Header.Format: ImageFormat.Jpeg } => RestartRepair.Apply(JpegRepair.Apply(image)),
        { Failure: null, Header: { Format: ImageFormat.Png } header } => PngRepair.Apply(image, header.PixelsPerFrame),
        _ => null,
    };

    private ConversionOutcome Convert(
        ConversionRequest request, ImageHeader header, DecodeCache? pixels, bool keepsDamaged)
    {
        try
        {
            TiffWarnings.DamageDetected = false;
            var outcome = request.Operation == KernelOperation.Inspect
                ? CheckPage(request.Workload, header)
                    ?? ImageInspector.Inspect(GetArray(request.Source), header, request.Info)
                : RunPipeline(request, header, pixels, keepsDamaged);
            return TiffWarnings.DamageDetected && !keepsDamaged ? VipsFailures.Damaged : outcome;
        }
        catch (ImageDecodeException exception)
        {
            return ConversionOutcome.From(exception.Failure, exception.Reason);
        }
        catch (VipsException exception)
        {
            return VipsFailures.Classify(exception, header.Format, request.Source.Span);
        }
    }

    private ConversionOutcome RunPipeline(
        ConversionRequest request, ImageHeader header, DecodeCache? pixels, bool keepsDamaged)
    {
        var transform = request.Transform;
        if (CheckTransform(transform, header) is { } impossible) return impossible;
        var (bytes, likely) = (GetArray(request.Source), transform.GetOutputFormat(header.Format));
        var facts = new RouteFacts(ShapeProbe.AddShape(header, bytes), likely)
        {
            IsGraphic = ContentHeuristics.IsGraphic(bytes.Length, header),
            IsRejected = keepsDamaged,
            Frames = Math.Min(header.Frames, transform.GetMaxOutputFrames(header.Format)),
            HasDecoder = OptionalCodecs.Accelerators.Any(codec => !codec.IsEncoder && codec.Format == header.Format),
            HasAvifEncoder = OptionalCodecs.IsWorking(OptionalCodec.FastAvifOutput),
            AvifQualityMax = AomEncoder.QualityMax,
        };
        if (header.Format.IsVector()) return RenderVector(request, facts, keepsDamaged);
        if (Route.Choose(transform, facts).ScalesPlanes)
        {
            using var planes = ScalePlanes(bytes, transform, facts, pixels);
            if (planes is not null) return Finish(planes, request, facts, keepsDamaged);
        }
        return ScaleWithLibvips(bytes, request, facts with { IsRejected = true }, pixels, keepsDamaged);
    }

    private WorkingImage? ScalePlanes(byte[] bytes, Transform transform, RouteFacts facts, DecodeCache? pixels)
    {
        if (PlanarScaler.Open(bytes, facts.Source, pixels) is not { } source) return null;
        long Estimate(long result) => ConverterMemory.Estimate(source, transform, facts.Format, result);
        return PlanarScaler.Scale(
            source, transform, facts, plan => CheckOutputSize(plan, frames: 1, facts.Format, Estimate) is null);
    }

    private ConversionOutcome ScaleWithLibvips(
        byte[] bytes, ConversionRequest request, RouteFacts facts, DecodeCache? pixels, bool keepsDamaged)
    {
        var (transform, header, likely) = (request.Transform, facts.Source, facts.Format);
        var decoder = ConverterMemory.EstimateDecoder(header);
        if (CheckMemory(decoder, ConversionFailure.TooManyPixels) is { } tooLarge) return tooLarge;
        using var source = SourceImage.Open(bytes, header, transform, facts.Frames, pixels, keepsDamaged);
        var held = ConverterMemory.Estimate(source, transform, likely, resultPixels: 0);
        var refused = CheckSourceSize(source) ?? CheckMemory(held, ConversionFailure.TooManyPixels);
        if (refused is not null) return refused;

        long Estimate(long result) => ConverterMemory.Estimate(source, transform, likely, result);
        using var picture = Scaler.Scale(
            source, transform, plan => CheckOutputSize(plan, source.Frames, likely, Estimate), out var refusal);
        return picture is null ? refusal! : Finish(picture, request, facts, keepsDamaged);
    }

    private ConversionOutcome RenderVector(ConversionRequest request, RouteFacts facts, bool keepsDamaged)
    {
        var (transform, likely) = (request.Transform, facts.Format);
        using var source = VectorRenderer.Open(GetArray(request.Source), facts.Source.Format, transform.Page);
        long Estimate(long result) => ConverterMemory.Estimate(source, transform, likely, result);
        using var picture = VectorScaler.Scale(
            source, transform, plan => CheckOutputSize(plan, frames: 1, likely, Estimate), out var refusal);
        var outcome = picture is null ? refusal! : Finish(picture, request, facts, keepsDamaged);
        if (outcome.Image is { } image) image.Warnings = source.FindWarnings();
        return outcome;
    }

    // Applies the steps that follow scaling.
    private ConversionOutcome Finish(
        WorkingImage picture, ConversionRequest request, RouteFacts facts, bool keepsDamaged)
    {
        var transform = request.Transform;
        Effects.Apply(picture, transform);
        var format = Encoder.ChooseBackgroundFormat(picture, transform, facts.Format);
        Backdrop.Apply(picture, transform, format);
        if (WatermarkStage.Apply(picture, request, _limits, keepsDamaged) is { } failure) return failure;
        var made = Encoder.Encode(picture, transform, facts with { Format = format });
        if (!keepsDamaged) made = SourceReuse.Choose(made, picture, request, facts.Source);
        var image = new ConvertedImage(
            made.Bytes, made.Format, picture.Width, picture.Height, picture.Frames, facts.Source, release: null)
        {
            IsDamaged = keepsDamaged,
            Route = made.Route,
        };
        return ConversionOutcome.From(image, default);
    }

    private static ConversionOutcome? CheckTransform(Transform transform, ImageHeader header) =>
        CheckOutputFormat(transform, header) ?? CheckPage(transform, header);

    private static ConversionOutcome? CheckOutputFormat(Transform transform, ImageHeader header) =>
        transform.GetOutputFormat(header.Format) is var format && !ExternalCodecs.CanWrite(format)
            ? ConversionOutcome.From(
                ConversionFailure.TransformImpossible, KernelBuild.GetMissingEncoderMessage(format))
            : null;

    private static ConversionOutcome? CheckPage(Transform transform, ImageHeader header) =>
        transform.GetPageRange(header)?.First >= header.Frames
            ? ConversionOutcome.From(
                ConversionFailure.TransformImpossible,
                $"Page {transform.Page} does not exist. The image has {header.Frames} page(s), numbered from 0.")
            : null;

    private ConversionOutcome? CheckSourceSize(SourceImage source)
    {
        var header = new ImageHeader(ImageFormat.Jpeg, source.Width, source.Height, source.Frames);
        var check = SourceCheck.Check(header, source.Frames, _limits);
        return check.Failure is { } failure ? ConversionOutcome.From(failure, check.Reason) : null;
    }

    private ConversionOutcome? CheckOutputSize(
        ScalePlan plan, int frames, ImageFormat format, Func<long, long> estimateMemory)
    {
        var width = (long)plan.CanvasWidth + plan.Padding.Left + plan.Padding.Right;
        var height = (long)plan.CanvasHeight + plan.Padding.Top + plan.Padding.Bottom;
        var scaledPixels = (long)plan.ScaledWidth * plan.ScaledHeight * frames;
        var pixels = Math.Max(width * height * frames, scaledPixels);
        var sideMax = Math.Min(_limits.OutputSideMax, format.SideMax());
        if (Math.Max(width, height) > sideMax || pixels > _limits.OutputPixelsMax)
        {
            var found = FormattableString.Invariant(
                $"{width} × {height} with {frames} frame(s), or {pixels / 1e6:0.0} million pixels");
            var allowed = FormattableString.Invariant(
                $"{sideMax} pixels per side and {_limits.OutputPixelsMax / 1e6:0.0} million pixels in total");
            return TooLarge($"The output would be {found}. The limit for {format.Title()} is {allowed}.");
        }
        return CheckMemory(estimateMemory(pixels), ConversionFailure.OutputTooLarge);
    }

    private ConversionOutcome? CheckMemory(long bytes, ConversionFailure failure)
    {
        if (bytes <= _limits.MemoryBytesMax) return null;
        var found = FormattableString.Invariant($"The conversion needs about {bytes / 1e9:0.0} GB of memory; ");
        var allowed = FormattableString.Invariant($"the limit is {_limits.MemoryBytesMax / 1e9:0.0} GB. ");
        return ConversionOutcome.From(
            failure, found + allowed + "Request a smaller size or another format, or remove the crop.");
    }

    private static ConversionOutcome TooLarge(string reason) =>
        ConversionOutcome.From(ConversionFailure.OutputTooLarge, reason);

    private static byte[] GetArray(ReadOnlyMemory<byte> memory) =>
        MemoryMarshal.TryGetArray(memory, out var segment)
        && segment.Offset == 0 && segment.Count == segment.Array!.Length
            ? segment.Array
            : memory.ToArray();
}
