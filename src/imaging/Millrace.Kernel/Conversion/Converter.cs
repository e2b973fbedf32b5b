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

/// <summary>
/// Converts an image on the fast path, bypassing libvips. Returns null if the image needs the libvips pipeline.
/// </summary>
/// <param name="bytes">The encoded image.</param>
/// <param name="pixels">
/// The decode cache shared by all results of this source image, or null for a single result.
/// </param>
internal delegate ConvertedImage? ConvertPlanes(
    byte[] bytes, ImageHeader header, Transform transform, SharedPixels? pixels);

/// <summary>
/// Converts one image in the current process. Limits are checked against the header before any pixels are decoded.
/// Expected failures are returned, not thrown.
/// </summary>
internal sealed class Converter
{
    // Phrases in decoder errors that indicate a valid but unsupported file.
    private static readonly string[] Unreadable =
    [
        "not supported", "unsupported", "not implemented", "not configured", "samples out of range",
        "whole number of bytes",
    ];

    private static readonly ConversionOutcome Damaged = ConversionOutcome.Of(
        ConversionFailure.Damaged, "The image is damaged: its pixel data is truncated or cannot be decoded.");

    private readonly ImageLimits _limits;
    private readonly ConvertPlanes _convertPlanes;

    public Converter(ImageLimits limits, ConvertPlanes convertPlanes)
    {
        (_limits, _convertPlanes) = (limits, convertPlanes);
        Vips.Initialize();
        TiffWarnings.Listen();
    }

    /// <summary>Applies the main transform of a request.</summary>
    /// <param name="request">The request. The caller submits its additional transforms separately.</param>
    /// <param name="pixels">
    /// The decode cache shared by all results of this source image, or null for a single result.
    /// </param>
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
                $"Page {transform.Page} does not exist. The image has {header.Frames} page(s), numbered from 0.")
            : null;

    private ConversionOutcome? LayWatermark(Picture picture, ConversionRequest request, bool keepsDamaged)
    {
        if (request.Transform.Watermark is not { } watermark) return null;
        // Decode the source image first so that any later failure can be attributed to the watermark.
        picture.Materialize();
        if (TiffWarnings.HaveDamage && !keepsDamaged) return Damaged;
        TiffWarnings.HaveDamage = false;
        ImageHeader? header = null;
        if (!watermark.IsText)
        {
            var check = SourceCheck.Check(request.Watermark.Span, framesUsedMax: 1, _limits);
            if (check.Header is null || check.Failure is not null)
            {
                return ConversionOutcome.Of(
                    ConversionFailure.WatermarkUnreadable, "Invalid watermark. " + check.Reason);
            }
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
            // The failure is reported below.
        }
        TiffWarnings.HaveDamage = false;
        return ConversionOutcome.Of(
            ConversionFailure.WatermarkUnreadable,
            watermark.IsText
                ? "The watermark text cannot be rendered. The markup may be invalid (write & as &amp;), the text may "
                    + "be too large, or the worker may have no fonts installed."
                : "The watermark is damaged: its pixel data is truncated or cannot be decoded.");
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
                $"{width} × {height} with {source.Frames} frame(s), or {pixels / 1e6:0.0} million pixels");
            var allowed = FormattableString.Invariant(
                $"{sideMax} pixels per side and {_limits.OutputPixelsMax / 1e6:0.0} million pixels in total");
            return TooLarge($"The output would be {found}. The limit for {format.Title()} is {allowed}.");
        }
        var bytes = ConverterMemory.Estimate(source, transform, format, pixels);
        return MemoryRefusal(bytes, ConversionFailure.OutputTooLarge);
    }

    private ConversionOutcome? MemoryRefusal(long bytes, ConversionFailure failure)
    {
        if (bytes <= _limits.MemoryBytesMax) return null;
        var found = FormattableString.Invariant($"The conversion needs about {bytes / 1e9:0.0} GB of memory; ");
        var allowed = FormattableString.Invariant($"the limit is {_limits.MemoryBytesMax / 1e9:0.0} GB. ");
        return ConversionOutcome.Of(
            failure, found + allowed + "Request a smaller size or another format, or remove the crop.");
    }

    private static ConversionOutcome TooLarge(string reason) =>
        ConversionOutcome.Of(ConversionFailure.OutputTooLarge, reason);

    private static ConversionOutcome Failed(VipsException exception)
    {
        if (Says(exception, "out of memory"))
        {
            return ConversionOutcome.Of(
                ConversionFailure.KernelOutOfMemory, "The conversion exceeded the memory limit for one image.");
        }
        return Unreadable.Any(words => Says(exception, words))
            ? ConversionOutcome.Of(
                ConversionFailure.UnsupportedFormat,
                "The image uses an unsupported pixel format or compression. Save it again with standard settings.")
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
