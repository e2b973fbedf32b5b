using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Svg;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;

namespace Millrace.Kernel.Svg;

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
        var image = new ConvertedImage(
            bytes, ImageFormat.Svg, size.PixelWidth, size.PixelHeight, frames: 1, header, release: null)
        {
            Warnings = document.Warnings,
        };
        return ConversionOutcome.From(image, default);
    }

    /// <summary>Replaces an SVG source and an SVG watermark with the result of <see cref="SvgPreparer"/>.</summary>
    /// <exception cref="ImageDecodeException">An SVG is damaged or exceeds a limit.</exception>
    public static (ConversionRequest Request, ImageWarnings Warnings) Prepare(
        ConversionRequest request, ImageHeader header, ImageLimits limits)
    {
        var warnings = ImageWarnings.None;
        if (header.Format == ImageFormat.Svg)
        {
            var source = SvgPreparer.Prepare(request.Source.ToArray(), limits);
            (request, warnings) = (request with { Source = source.Bytes }, source.Warnings);
        }
        if (!request.Transform.HasImageWatermark()) return (request, warnings);
        try
        {
            var marks = WatermarkImages.Unpack(request.Watermark.Span).ConvertAll(image =>
                HeaderProbe.DetectFormat(image) == ImageFormat.Svg
                    ? SvgPreparer.Prepare(image, limits)
                    : new(image, default));
            return (
                request with { Watermark = WatermarkImages.Pack(marks.ConvertAll(mark => mark.Bytes)) },
                marks.Aggregate(warnings, (all, mark) => all | mark.Warnings));
        }
        catch (ImageDecodeException error)
        {
            throw new ImageDecodeException(ConversionFailure.WatermarkUnreadable, "Invalid watermark. " + error.Reason);
        }
    }
}
