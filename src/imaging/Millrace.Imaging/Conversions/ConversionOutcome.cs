using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Conversions;

/// <summary>The outcome of a conversion: either an image or a failure with a reason.</summary>
/// <param name="Image">The converted image, or null on failure. The receiver must dispose it.</param>
/// <param name="Failure">The failure, or null on success.</param>
/// <param name="Reason">An error message for the client, without internal details. Empty on success.</param>
/// <param name="Timing">The time spent in each stage.</param>
public sealed record ConversionOutcome(
    ConvertedImage? Image, ConversionFailure? Failure, string Reason, ConversionTiming Timing)
{
    /// <summary>The end of the reason for an intact file of which visible content cannot be drawn.</summary>
    public const string OmissionAdvice = "With on-damage=keep, the incomplete image is returned.";

    /// <summary>The time until a held image is accepted again, or null for any other outcome.</summary>
    public TimeSpan? RetryAfter { get; private init; }

    /// <summary>Creates the outcome for a held image. The time is rounded up to whole seconds.</summary>
    public static ConversionOutcome FromHold(TimeSpan remaining) =>
        new(null, ConversionFailure.ImageHeld,
            "The image is on hold because its conversion was interrupted repeatedly. Try again later.", default)
        {
            RetryAfter = TimeSpan.FromSeconds(Math.Max(1, Math.Ceiling(remaining.TotalSeconds))),
        };

    /// <summary>Creates a successful outcome.</summary>
    public static ConversionOutcome From(ConvertedImage image, ConversionTiming timing) => new(image, null, "", timing);

    public static ConversionOutcome From(ConversionFailure failure, string reason, ConversionTiming timing = default) =>
        new(null, failure, reason, timing);

    /// <summary>Turns an image that exceeds <c>max-bytes</c> into a failure, and then disposes the image.</summary>
    public ConversionOutcome LimitBytes(int? bytesMax)
    {
        if (Image is null || bytesMax is null || Image.Bytes.Length <= bytesMax) return this;
        using var image = Image;
        var reason = FormattableString.Invariant(
            $"The {image.Format.Title()} needs at least {image.Bytes.Length:N0} bytes; max-bytes is {bytesMax:N0}.");
        return From(ConversionFailure.OutputTooLarge, reason, Timing);
    }
}

/// <summary>The time that a conversion spent in each stage.</summary>
/// <param name="Queued">The time spent waiting for a free kernel.</param>
/// <param name="Converted">The time spent in kernels, summed over all attempts.</param>
/// <param name="Attempts">The number of conversion attempts, or 0 if the image never reached a kernel.</param>
public readonly record struct ConversionTiming(TimeSpan Queued, TimeSpan Converted, int Attempts)
{
    /// <summary>The name of the worker that spent the time, or null if it is unknown. The edge sets it.</summary>
    public string? Worker { get; init; }
}

/// <summary>
/// Converts one image. Invalid images and overload are reported in the outcome; only cancellation and internal errors
/// throw.
/// </summary>
/// <param name="cancellationToken">
/// Cancels the wait. A conversion that is already running in a kernel completes, and its result is discarded.
/// </param>
public delegate Task<ConversionOutcome> ConvertImage(ConversionRequest request, CancellationToken cancellationToken);
