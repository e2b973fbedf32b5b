using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Operations;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>Draws the watermarks of a request, and tells their failures from those of the source image.</summary>
internal static class WatermarkStage
{
    /// <exception cref="ImageDecodeException">The source image or a watermark cannot be read.</exception>
    public static void Apply(
        WorkingImage picture, SourceScaler source, GainMapStage? gain, ConversionRequest request, ImageLimits limits)
    {
        source.Complete(picture);
        var (images, index) = (WatermarkImages.Unpack(request.Watermark.Span), 0);
        foreach (var watermark in request.Transform.GetWatermarks())
        {
            var bytes = watermark.IsText ? [] : images[Math.Min(index++, images.Count - 1)];
            if (Draw(picture, gain, watermark, bytes, request.Transform, limits) is not { } reason) continue;
            throw new ImageDecodeException(ConversionFailure.WatermarkUnreadable, reason);
        }
    }

    // Returns the reason for a failure, or null.
    private static string? Draw(
        WorkingImage picture, GainMapStage? gain, Watermark watermark, byte[] bytes, Transform transform,
        ImageLimits limits)
    {
        var check = SourceCheck.Check(bytes, framesUsedMax: 1, limits);
        if (!watermark.IsText && check.Failure is not null) return "Invalid watermark. " + check.Reason;
        try
        {
            using var overlay = WatermarkLayer.Load(picture, watermark, bytes, check.Header, transform.Centering);
            WatermarkLayer.Apply(picture, overlay, transform.Color);
            gain?.Cover(overlay);
            return null;
        }
        catch (VipsException exception)
        {
            return exception is ImageDecodeException known
                ? "Invalid watermark. " + known.Reason
                : DescribeFailure(watermark);
        }
    }

    private static string DescribeFailure(Watermark watermark) => watermark.IsText
        ? "The watermark text cannot be rendered. A tag may be unclosed or invalid, the text may be too large, "
            + "or the worker may have no fonts installed."
        : "The watermark is damaged: its pixel data is truncated or cannot be decoded.";
}
