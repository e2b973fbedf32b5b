using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Faces;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Routes;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using Millrace.Kernel.Svg;
using Millrace.Kernel.Video;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>
/// Converts one image in the current process. Limits are checked against the header before any pixels are decoded.
/// Expected failures are returned, not thrown.
/// </summary>
internal sealed class Converter
{
    private const string MissingFont =
        "The PDF has characters whose font is neither embedded nor installed. Embed the font.";

    private readonly ImageLimits _limits;

    public Converter(ImageLimits limits)
    {
        _limits = limits;
        Vips.Initialize();
        DecoderWarnings.Listen();
    }

    /// <inheritdoc cref="KernelSettings.VideoTime"/>
    public TimeSpan VideoTime { get; init; } = new KernelSettings().VideoTime;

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
            JxlDecoder.CheckCountable(header, request.Workload.GetMaxDecodedFrames(header.Format));
            var lacksArtwork = request.Operation == KernelOperation.Convert && Omissions.Accept(
                IllustratorCheck.FindOmission(request.Source.Span, header.Format), request.Transform);
            var lacksLetters = Fonts.LacksLetters(request.Transform);
            var (prepared, warnings, isIncomplete) = SvgRequests.Prepare(request, header, _limits);
            var outcome = header.Format.IsVideo()
                ? VideoRequests.Convert(
                    prepared, header, new(_limits, VideoTime), (still, frame) => ConvertPrepared(still, frame, null))
                : ConvertPrepared(prepared, new(GetArray(prepared.Source), header), pixels);
            if (outcome.Image is not { } image) return outcome;
            image.Warnings |= warnings;
            image.IsDamaged |= lacksArtwork | lacksLetters | isIncomplete;
            return outcome;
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

    private ConversionOutcome ConvertPrepared(ConversionRequest request, SourceFile file, DecodeCache? pixels)
    {
        var outcome = Convert(request, file, pixels, keepsDamaged: false);
        if (outcome.Failure is not null) ConverterMemory.FreeAbandonedImages();
        if (outcome.Failure is ConversionFailure.Damaged or ConversionFailure.WatermarkUnreadable
            && Repair(request) is { } repaired)
        {
            using var source =
                file.Pixels is null ? new(GetArray(repaired.Source), file.Header) : file.Share(file.Header);
            outcome = Convert(repaired, source, pixels: null, keepsDamaged: false);
        }
        return request.Transform.KeepsDamaged && outcome.Failure == ConversionFailure.Damaged
            ? Convert(request, file, pixels: null, keepsDamaged: true)
            : outcome;
    }

    // Returns null if no image has a fault that browsers ignore.
    private ConversionRequest? Repair(ConversionRequest request)
    {
        List<byte[]> images = [GetArray(request.Source), .. WatermarkImages.Unpack(request.Watermark.Span)];
        var repaired = images.ConvertAll(image => Repair(image) ?? image);
        return repaired.SequenceEqual(images)
            ? null
            : request with { Source = repaired[0], Watermark = WatermarkImages.Pack(repaired[1..]) };
    }

    private byte[]? Repair(byte[] image) =>
        SourceCheck.Check(image, framesUsedMax: 1, _limits) is { Failure: null, Header: { } header }
            ? ImageRepair.Apply(image, header)
            : null;

    private ConversionOutcome Convert(
        ConversionRequest request, SourceFile file, DecodeCache? pixels, bool keepsDamaged)
    {
        var header = file.Header;
        try
        {
            using var source = new SourceScaler(file, _limits, pixels, keepsDamaged);
            return request.Operation == KernelOperation.Inspect
                ? CheckPage(request.Workload, header)
                    ?? ImageInspector.Inspect(file, request.Info, source.CreatePreview)
                : CheckTransform(request.Transform, header) ?? RunPipeline(request, source, keepsDamaged);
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

    private ConversionOutcome RunPipeline(ConversionRequest request, SourceScaler source, bool keepsDamaged)
    {
        var (transform, header) = (request.Transform, source.Header);
        var faces = FaceSearch.Find(transform, source);
        var zoomed = FaceFraming.ApplyZoom(transform, faces, header);
        var (picture, facts) = source.Scale(zoomed, faces);
        using (picture)
        {
            SourceMetadata.AddUnreadNotices(picture, transform.Metadata, header.Format, request.Source.Span);
            var warnings = source.Warnings;
            var lacksLetters =
                Omissions.Accept(warnings.HasFlag(ImageWarnings.PdfFont) ? MissingFont : null, transform);
            var outcome = Finish(picture, source, request with { Transform = zoomed }, facts, keepsDamaged);
            if (outcome.Image is not { } image) return outcome;
            image.IsDamaged |= lacksLetters;
            image.Warnings |= warnings | FaceSearch.GetWarnings(transform);
            if (transform.KeepsHdr && source.IsToneMapped) image.Warnings |= ImageWarnings.Hdr;
            return outcome;
        }
    }

    // Applies the steps that follow scaling.
    private ConversionOutcome Finish(
        WorkingImage picture, SourceScaler source, ConversionRequest request, RouteFacts facts, bool keepsDamaged)
    {
        var transform = request.Transform;
        var hasGain =
            transform.KeepsHdr && HdrProbe.Detect(request.Source.Span, facts.Source.Format) == HdrKind.GainMap;
        if (hasGain) source.Complete(picture);
        using var gain =
            hasGain ? GainMapStage.Start(picture, GetArray(request.Source), transform, facts, _limits) : null;
        gain?.Follow(transform);
        var format = facts.Format;
        var target = new StepTarget(
            picture, transform, () => format = Encoder.ChooseBackgroundFormat(picture, transform, facts.Format),
            () => WatermarkStage.Apply(picture, source, gain, request, _limits));
        target.Apply(ConversionSteps.GetActive(transform));
        var made = gain?.Encode(picture, transform, facts)
            ?? Encoder.Encode(picture, transform, facts with { Format = format });
        source.Verify();
        if (source.IsCompleteFile) made = SourceReuse.Choose(made, picture, request, facts.Source);
        var image = new ConvertedImage(
            made.Bytes, made.Format, picture.Width, picture.Height, picture.Frames, facts.Source, release: null)
        {
            IsDamaged = keepsDamaged,
            Route = made.Route,
            Warnings = hasGain && gain is null ? ImageWarnings.Hdr : ImageWarnings.None,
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

    private static byte[] GetArray(ReadOnlyMemory<byte> memory) =>
        MemoryMarshal.TryGetArray(memory, out var segment)
        && segment.Offset == 0 && segment.Count == segment.Array!.Length
            ? segment.Array
            : memory.ToArray();
}
