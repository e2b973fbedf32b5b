using System.Runtime.InteropServices;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Encode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using NetVips;
using Source = Millrace.Kernel.Decode.Source;

namespace Millrace.Kernel.Conversion;

/// <summary>Makes a result without libvips' pipeline; null where the image has to go through that.</summary>
/// <param name="bytes">The encoded image.</param>
/// <param name="header">What the probe found in it.</param>
/// <param name="transform">What to do.</param>
/// <param name="pixels">Of the same source, for all that are made of it; null when this is the only one.</param>
internal delegate ConvertedImage? ConvertPlanes(
    byte[] bytes, ImageHeader header, Transform transform, SharedPixels? pixels);

/// <summary>
/// Converts one image in this process: header and limits first, pixels after. Expected failures are values.
/// </summary>
internal sealed class Converter
{
    // What decoders say of files that are sound, but not for them.
    private static readonly string[] Unreadable =
    [
        "not supported", "unsupported", "not implemented", "not configured", "samples out of range",
        "whole number of bytes",
    ];

    private static readonly ConversionOutcome Damaged = ConversionOutcome.Of(
        ConversionFailure.Damaged, "The image is damaged: its pixels end early or do not decode.");

    private readonly ImageLimits _limits;
    private readonly ConvertPlanes _convertPlanes;

    public Converter(ImageLimits limits, ConvertPlanes convertPlanes)
    {
        (_limits, _convertPlanes) = (limits, convertPlanes);
        Vips.Initialize();
        TiffWarnings.Listen();
    }

    /// <summary>Makes the request's first result.</summary>
    /// <param name="request">Its further transforms are requests of their own.</param>
    /// <param name="pixels">Of the same source, for all that are made of it; null when this is the only one.</param>
    public ConversionOutcome Convert(ConversionRequest request, SharedPixels? pixels = null)
    {
        var check = SourceCheck.Check(request.Source.Span, request.Transform, _limits);
        if (check.Failure is { } refused) return ConversionOutcome.Of(refused, check.Reason);
        var outcome = Convert(request, check.Header!, pixels, keepsDamaged: false);
        return request.Transform.KeepsDamaged && outcome.Failure == ConversionFailure.Damaged
            ? Convert(request, check.Header!, pixels: null, keepsDamaged: true)
            : outcome;
    }

    private ConversionOutcome Convert(
        ConversionRequest request, ImageHeader header, SharedPixels? pixels, bool keepsDamaged)
    {
        try
        {
            TiffWarnings.HaveDamage = false;
            var outcome = Make(request, header, pixels, keepsDamaged);
            return TiffWarnings.HaveDamage && !keepsDamaged ? Damaged : outcome;
        }
        catch (UnreadableException exception)
        {
            return ConversionOutcome.Of(exception.Failure, exception.Reason);
        }
        catch (VipsException exception)
        {
            return Failed(exception);
        }
    }

    private ConversionOutcome Make(
        ConversionRequest request, ImageHeader header, SharedPixels? pixels, bool keepsDamaged)
    {
        var transform = request.Transform;
        if (transform.Told is { } told) return ImageInspector.Tell(Bytes(request.Source), header, told);
        if (TransformRefusal(transform, header) is { } impossible) return impossible;
        var bytes = Bytes(request.Source);
        if (!keepsDamaged && _convertPlanes(bytes, header, transform, pixels) is { } resized)
            return ConversionOutcome.Of(resized, default);
        var frames = Math.Min(header.Frames, transform.FramesMadeMax(header.Format));
        var likely = transform.ResultFormat(header.Format);
        var decoder = ConverterMemory.OfDecoder(header);
        if (MemoryRefusal(decoder, ConversionFailure.TooManyPixels) is { } tooLarge) return tooLarge;
        using var source = Source.Open(bytes, header, transform, frames, pixels, keepsDamaged);
        var held = ConverterMemory.Estimate(source, transform, likely, resultPixels: 0);
        var refused = SizeRefusal(source) ?? MemoryRefusal(held, ConversionFailure.TooManyPixels);
        if (refused is not null) return refused;

        using var picture = Scaler.Scale(
            source, transform, plan => ResultRefusal(source, transform, likely, plan), out var refusal);
        if (picture is null) return refusal!;
        Effects.Apply(picture, transform);
        var format = Encoder.Leading(picture, transform, likely);
        Backdrop.Apply(picture, transform, format);
        return LayWatermark(picture, request, keepsDamaged)
            ?? Encode(picture, transform, format, header, keepsDamaged);
    }

    private static ConversionOutcome? TransformRefusal(Transform transform, ImageHeader header) =>
        WriteRefusal(transform, header) ?? PageRefusal(transform, header);

    private static ConversionOutcome? WriteRefusal(Transform transform, ImageHeader header) =>
        transform.ResultFormat(header.Format) is var format && !ForeignFormats.CanWrite(format)
            ? ConversionOutcome.Of(ConversionFailure.TransformImpossible, KernelBuild.NotWritten(format))
            : null;

    private static ConversionOutcome? PageRefusal(Transform transform, ImageHeader header) =>
        transform.PagesUsed(header)?.First >= header.Frames
            ? ConversionOutcome.Of(
                ConversionFailure.TransformImpossible,
                $"There is no page {transform.Page}: the image has {header.Frames}, counted from 0.")
            : null;

    private ConversionOutcome? LayWatermark(Picture picture, ConversionRequest request, bool keepsDamaged)
    {
        if (request.Transform.Watermark is not { } watermark) return null;
        // The source is decoded here, so that what fails below is the watermark and nothing else.
        picture.Materialize();
        if (TiffWarnings.HaveDamage && !keepsDamaged) return Damaged;
        TiffWarnings.HaveDamage = false;
        ImageHeader? header = null;
        if (!watermark.IsText)
        {
            var check = SourceCheck.Check(request.Watermark.Span, framesUsedMax: 1, _limits);
            if (check.Header is null || check.Failure is not null)
                return ConversionOutcome.Of(ConversionFailure.WatermarkUnreadable, "The watermark: " + check.Reason);
            header = check.Header;
        }
        try
        {
            using var overlay = WatermarkLayer.Load(picture, watermark, Bytes(request.Watermark), header);
            if (!TiffWarnings.HaveDamage)
            {
                WatermarkLayer.Lay(picture, overlay);
                return null;
            }
        }
        catch (VipsException)
        {
            // Told below.
        }
        TiffWarnings.HaveDamage = false;
        return ConversionOutcome.Of(
            ConversionFailure.WatermarkUnreadable,
            watermark.IsText
                ? "The watermark's text cannot be drawn: its markup is wrong (write & as &amp;), it is too large, or "
                    + "the worker has no fonts."
                : "The watermark is damaged: its pixels end early or do not decode.");
    }

    private static ConversionOutcome Encode(
        Picture picture, Transform transform, ImageFormat format, ImageHeader header, bool isDamaged)
    {
        var (width, height) = (picture.Width, picture.Height);
        var (bytes, made) = Encoder.Encode(picture, transform, format);
        var image = new ConvertedImage(bytes, made, width, height, picture.Frames, header, null)
        {
            IsDamaged = isDamaged,
        };
        return ConversionOutcome.Of(image, default);
    }

    private ConversionOutcome? SizeRefusal(Source source)
    {
        var header = new ImageHeader(ImageFormat.Jpeg, source.Width, source.Height, source.Frames);
        var check = SourceCheck.Check(header, source.Frames, _limits);
        return check.Failure is { } failure ? ConversionOutcome.Of(failure, check.Reason) : null;
    }

    private ConversionOutcome? ResultRefusal(Source source, Transform transform, ImageFormat format, ScalePlan plan)
    {
        var width = (long)plan.CanvasWidth + plan.Padding.Left + plan.Padding.Right;
        var height = (long)plan.CanvasHeight + plan.Padding.Top + plan.Padding.Bottom;
        var scaledPixels = (long)plan.ScaledWidth * plan.ScaledHeight * source.Frames;
        var pixels = Math.Max(width * height * source.Frames, scaledPixels);
        var sideMax = Math.Min(_limits.OutputSideMax, format.SideMax());
        if (Math.Max(width, height) > sideMax || pixels > _limits.OutputPixelsMax)
        {
            var found = FormattableString.Invariant(
                $"The result would be {width} × {height} with {source.Frames} frame(s), {pixels / 1e6:0.0} million ");
            var allowed = FormattableString.Invariant(
                $"at most {sideMax} a side as {format.Title()}, {_limits.OutputPixelsMax / 1e6:0.0} million, ");
            return TooLarge($"{found}pixels; {allowed}are allowed.");
        }
        var bytes = ConverterMemory.Estimate(source, transform, format, pixels);
        return MemoryRefusal(bytes, ConversionFailure.OutputTooLarge);
    }

    private ConversionOutcome? MemoryRefusal(long bytes, ConversionFailure failure)
    {
        if (bytes <= _limits.MemoryBytesMax) return null;
        var found = FormattableString.Invariant($"This needs about {bytes / 1e9:0.0} GB of memory; ");
        var allowed = FormattableString.Invariant($"at most {_limits.MemoryBytesMax / 1e9:0.0} are allowed. ");
        return ConversionOutcome.Of(failure, found + allowed + "Ask for fewer pixels, for another format, or no crop.");
    }

    private static ConversionOutcome TooLarge(string reason) =>
        ConversionOutcome.Of(ConversionFailure.OutputTooLarge, reason);

    private static ConversionOutcome Failed(VipsException exception)
    {
        if (Says(exception, "out of memory"))
        {
            return ConversionOutcome.Of(
                ConversionFailure.KernelOutOfMemory, "The image needs more memory than one image may have.");
        }
        return Unreadable.Any(words => Says(exception, words))
            ? ConversionOutcome.Of(
                ConversionFailure.UnsupportedFormat,
                "The image stores its pixels in a way that is not read; save it anew, in an ordinary one.")
            : Damaged;
    }

    private static bool Says(VipsException exception, string words) =>
        exception.Message.Contains(words, StringComparison.OrdinalIgnoreCase);

    private static byte[] Bytes(ReadOnlyMemory<byte> memory) =>
        MemoryMarshal.TryGetArray(memory, out var segment)
        && segment.Offset == 0 && segment.Count == segment.Array!.Length
            ? segment.Array
            : memory.ToArray();
}
