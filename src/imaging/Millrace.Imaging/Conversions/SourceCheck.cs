using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Conversions;

/// <summary>
/// Checks a source image against the limits before anything is decoded, using only its size and header.
/// </summary>
public static class SourceCheck
{
    /// <summary>
    /// Checks a source image in this order: size in bytes, format, pixels per frame, pixels in all used frames, frame
    /// count, scan count. Returns the first violation.
    /// </summary>
    /// <param name="source">The complete encoded image.</param>
    /// <param name="transform">
    /// The transform. Frame limits apply only to the frames that it uses, so the first frame can be extracted from an
    /// animation of any length.
    /// </param>
    public static SourceCheckResult Check(ReadOnlySpan<byte> source, Transform transform, ImageLimits limits) =>
        CheckBytes(source, transform.GetMaxDecodedFrames, limits);

    /// <summary>Checks a source image when the number of frames to decode is known without a transform.</summary>
    /// <param name="source">The complete encoded image.</param>
    /// <param name="framesUsedMax">The maximum number of frames to decode, at least 1.</param>
    public static SourceCheckResult Check(ReadOnlySpan<byte> source, int framesUsedMax, ImageLimits limits)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(framesUsedMax, 1);
        return CheckBytes(source, _ => framesUsedMax, limits);
    }

    private static SourceCheckResult CheckBytes(
        ReadOnlySpan<byte> source, Func<ImageFormat, int> framesUsedMax, ImageLimits limits)
    {
        if (source.Length > limits.BytesMax)
        {
            return new(null, ConversionFailure.TooManyBytes,
                FormatInvariant($"The image is {source.Length:N0} bytes; the limit is {limits.BytesMax:N0} bytes ")
                + "(Limits:BytesMax).");
        }
        if (!limits.AllowVideo && VideoProbe.DetectFormat(source) is not null
            && HeaderProbe.DetectFormat(source) is { } format && format.IsVideo())
        {
            return new(null, ConversionFailure.UnsupportedFormat,
                $"{format.Title()} video is not supported on this server. The operator can set Limits:AllowVideo.");
        }
        var probed = HeaderProbe.Read(source);
        return probed.IsSuccess
            ? Check(probed.Value, framesUsedMax(probed.Value.Format), limits)
            : new(null, ToConversionFailure(probed.Error.Failure), probed.Error.Reason);
    }

    /// <summary>Checks an already parsed header against the pixel, frame and scan limits.</summary>
    /// <param name="framesUsedMax">The maximum number of frames to decode, at least 1.</param>
    public static SourceCheckResult Check(ImageHeader header, int framesUsedMax, ImageLimits limits)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(framesUsedMax, 1);
        // An SVG is rendered at the output size, so the output limits apply instead.
        if (header.Format == ImageFormat.Svg) return new(header, null, "");
        var frames = Math.Min(header.Frames, framesUsedMax);
        if (header.PixelsPerFrame > limits.PixelsMax) return TooManyPixels(header, limits);
        if (header.GetPixelCount(frames) > limits.PixelsAllFramesMax) return TooManyPixelsInAll(header, frames, limits);
        if (frames > limits.FramesMax)
        {
            return new(header, ConversionFailure.TooManyFrames, FormatInvariant(
                $"The image has {frames:N0} frames; at most {limits.FramesMax:N0} are allowed (Limits:FramesMax)."));
        }
        return header.Scans > limits.ScansMax
            ? new(header, ConversionFailure.TooManyScans, FormatInvariant(
                $"The JPEG has {header.Scans:N0} scans; at most {limits.ScansMax:N0} are allowed (Limits:ScansMax)."))
            : new(header, null, "");
    }

    private static SourceCheckResult TooManyPixels(ImageHeader header, ImageLimits limits) =>
        TooManyPixels(header, "", header.PixelsPerFrame, limits.PixelsMax, "Limits:PixelsMax");

    private static SourceCheckResult TooManyPixelsInAll(ImageHeader header, int frames, ImageLimits limits) =>
        TooManyPixels(
            header, FormatInvariant($"{frames:N0} × "), header.GetPixelCount(frames), limits.PixelsAllFramesMax,
            "Limits:PixelsAllFramesMax");

    private static SourceCheckResult TooManyPixels(
        ImageHeader header, string frames, long pixels, long pixelsMax, string setting)
    {
        var found = $"The image has {FormatPixelCount(pixels)} pixels ({frames}{header.Width} × {header.Height})";
        return new(header, ConversionFailure.TooManyPixels,
            $"{found}; at most {FormatPixelCount(pixelsMax)} are allowed ({setting}).");
    }

    private static ConversionFailure ToConversionFailure(ProbeFailure failure) => failure switch
    {
        ProbeFailure.Empty => ConversionFailure.Empty,
        ProbeFailure.UnsupportedFormat => ConversionFailure.UnsupportedFormat,
        _ => ConversionFailure.Damaged,
    };

    /// <summary>
    /// Formats a pixel count in millions with one decimal place. Counts below one million are written in full so that
    /// small limits do not appear as 0.0.
    /// </summary>
    private static string FormatPixelCount(long pixels) =>
        pixels < 1_000_000 ? FormatInvariant($"{pixels:N0}") : FormatInvariant($"{pixels / 1_000_000.0:N1} million");

    private static string FormatInvariant(FormattableString text) => FormattableString.Invariant(text);
}

/// <summary>The result of <see cref="SourceCheck"/>.</summary>
/// <param name="Header">The image header, or null if it is unreadable or the file is too large.</param>
/// <param name="Failure">The failure, or null if the image is accepted.</param>
/// <param name="Reason">
/// An error message for the client that states the actual value and the limit. Empty if the image is accepted.
/// </param>
public readonly record struct SourceCheckResult(ImageHeader? Header, ConversionFailure? Failure, string Reason);
