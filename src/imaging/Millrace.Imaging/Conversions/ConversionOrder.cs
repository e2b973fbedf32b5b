using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Conversions;

/// <summary>A conversion request together with its context, such as the tenant and the deadline.</summary>
public sealed record ConversionOrder
{
    /// <summary>The request ID or job ID, a version 7 UUID.</summary>
    public required Guid Id { get; init; }

    /// <summary>The tenant that owns the image.</summary>
    public required string Tenant { get; init; }

    /// <summary>The source image and the transform.</summary>
    public required ConversionRequest Request { get; init; }

    /// <summary>The SHA-256 hash of the source image, in lowercase hexadecimal.</summary>
    public required string ContentHash { get; init; }

    /// <summary>The header of the source image, as read by the header probe.</summary>
    public required ImageHeader Header { get; init; }

    /// <summary>The time remaining until the caller's deadline.</summary>
    public required TimeSpan Remaining { get; init; }

    /// <summary>Whether the conversion yields to interactive requests, however short it is.</summary>
    public bool IsBackground { get; init; }

    /// <summary>The caller's <c>traceparent</c> header, or null if none was sent.</summary>
    public string? Trace { get; init; }

    /// <summary>
    /// A callback that tells the caller not to reuse the source buffer, because the buffer may still be read after the
    /// outcome is returned. Null if the caller never reuses the buffer.
    /// </summary>
    public Action? KeepSource { get; init; }
}

/// <summary>Converts images on a local or remote worker. Implementations are thread-safe.</summary>
public interface IConverter
{
    /// <summary>
    /// Converts one image. Invalid images and overload are reported in the outcome; only cancellation and internal
    /// errors throw.
    /// </summary>
    /// <param name="cancellationToken">
    /// Cancels the wait. The source buffer may still be read after cancellation, so it must not be reused.
    /// </param>
    Task<ConversionOutcome> ConvertAsync(ConversionOrder order, CancellationToken cancellationToken);
}
