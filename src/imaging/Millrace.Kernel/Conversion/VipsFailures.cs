using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Heif;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;
using NetVips;

namespace Millrace.Kernel.Conversion;

/// <summary>Determines from a libvips error whether an image is damaged, unsupported or too large.</summary>
internal static class VipsFailures
{
    // Phrases in decoder errors that indicate a valid but unsupported file.
    private static readonly string[] UnsupportedPhrases =
    [
        "not supported", "unsupported", "not implemented", "not configured", "samples out of range",
        "whole number of bytes",
    ];

    // Phrases in libheif errors that indicate missing or corrupt pixel data.
    private static readonly string[] HeifDamagePhrases =
        ["Decoder plugin", "Corrupt frame", "Failed to decode", "end of file", "size"];

    private static ConversionOutcome Damaged { get; } = ConversionOutcome.From(
        ConversionFailure.Damaged, "The image is damaged: its pixel data is truncated or cannot be decoded.");

    /// <summary>Returns the failure to report for an error.</summary>
    /// <param name="source">The encoded image.</param>
    public static ConversionOutcome Classify(VipsException exception, ImageFormat format, ReadOnlySpan<byte> source)
    {
        if (Mentions("out of memory"))
        {
            return ConversionOutcome.From(
                ConversionFailure.KernelOutOfMemory, "The conversion exceeded the memory limit for one image.");
        }
        if (format == ImageFormat.Svg && Mentions("exceeded more than"))
        {
            return ConversionOutcome.From(
                ConversionFailure.TooManyBytes,
                "The SVG has too many references or nested layers to be drawn. Simplify the drawing.");
        }

        var library = "libvips " + Vips.GetVersion();
        if (UnsupportedPhrases.Any(Mentions))
        {
            return ConversionOutcome.From(
                ConversionFailure.UnsupportedFormat,
                $"The image uses a pixel format or compression that {library} does not support. Save it again with "
                + "standard settings.");
        }
        return format == ImageFormat.Avif && HeifItems.IsComplete(source) && !HeifDamagePhrases.Any(Mentions)
            ? ConversionOutcome.From(
                ConversionFailure.UnsupportedFormat, ImageDecodeException.RejectedByLibrary("AVIF", library).Reason)
            : Damaged;

        bool Mentions(string words) => exception.Message.Contains(words, StringComparison.OrdinalIgnoreCase);
    }
}
