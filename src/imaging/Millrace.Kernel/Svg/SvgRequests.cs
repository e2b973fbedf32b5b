using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Svg;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using NetVips;

namespace Millrace.Kernel.Svg;

/// <summary>A request whose SVG files are ready for rendering.</summary>
/// <param name="IsIncomplete">Whether visible content will be missing, which the request accepts.</param>
internal sealed record PreparedRequest(ConversionRequest Request, ImageWarnings Warnings, bool IsIncomplete);

/// <summary>The steps of a conversion that apply only to SVG.</summary>
internal static class SvgRequests
{
    /// <summary>Returns the source image as a sanitized SVG.</summary>
    public static ConversionOutcome Sanitize(ConversionRequest request, ImageHeader header, ImageLimits limits)
    {
        if (header.Format != ImageFormat.Svg)
        {
            return ConversionOutcome.From(
                ConversionFailure.TransformImpossible,
                $"SVG output requires an SVG source, but the source is {header.Format.Title()}. "
                + "Request another format.");
        }
        var sanitized = SvgSanitizer.Sanitize(request.Source.ToArray(), limits.BytesMax);
        if (!sanitized.IsSuccess) return ConversionOutcome.From(sanitized.Error.Failure, sanitized.Error.Reason);
        var document = sanitized.Value;
        var (size, bytes) = (document.Size, document.ToBytes());
        if (bytes.Length > 2L * limits.BytesMax)
        {
            return ConversionOutcome.From(
                ConversionFailure.OutputTooLarge, "The sanitized SVG is too large. Request another format.");
        }
        var removed = document.Warnings.HasFlag(ImageWarnings.SvgForeignObject)
            ? SvgPreparer.Prepare(request.Source.ToArray(), limits, reason => reason == SvgGap.Html).Omission
            : null;
        var image = new ConvertedImage(
            bytes, ImageFormat.Svg, size.PixelWidth, size.PixelHeight, frames: 1, header, release: null)
        {
            IsDamaged = Omissions.Accept(removed, request.Transform),
            Warnings = document.Warnings,
        };
        return ConversionOutcome.From(image, default);
    }

    /// <summary>Replaces an SVG source and an SVG watermark with the result of <see cref="SvgPreparer"/>.</summary>
    /// <exception cref="VipsException">An SVG is damaged, incomplete or exceeds a limit.</exception>
    public static PreparedRequest Prepare(ConversionRequest request, ImageHeader header, ImageLimits limits)
    {
        List<PreparedSvg> files = [];
        if (header.Format == ImageFormat.Svg)
        {
            files.Add(Prepare(request.Source.ToArray(), request, limits));
            request = request with { Source = files[0].Bytes };
        }
        if (request.Transform.HasImageWatermark())
        {
            var marks = WatermarkImages.Unpack(request.Watermark.Span)
                .ConvertAll(image => PrepareWatermark(image, request, limits));
            request = request with { Watermark = WatermarkImages.Pack(marks.ConvertAll(mark => mark.Bytes)) };
            files.AddRange(marks);
        }
        var warnings = files.Aggregate(ImageWarnings.None, (all, file) => all | file.Warnings);
        return new(request, warnings, files.Exists(file => file.Omission is not null));
    }

    private static PreparedSvg PrepareWatermark(byte[] image, ConversionRequest request, ImageLimits limits)
    {
        if (HeaderProbe.DetectFormat(image) != ImageFormat.Svg) return new(image, ImageWarnings.None, Omission: null);
        try
        {
            return Prepare(image, request, limits);
        }
        catch (ImageDecodeException error)
        {
            throw new ImageDecodeException(ConversionFailure.WatermarkUnreadable, "Invalid watermark. " + error.Reason);
        }
    }

    private static PreparedSvg Prepare(byte[] svg, ConversionRequest request, ImageLimits limits)
    {
        var prepared = SvgPreparer.Prepare(svg, limits, _ => request.Operation == KernelOperation.Convert);
        Omissions.Accept(prepared.Omission, request.Transform);
        return prepared;
    }
}
