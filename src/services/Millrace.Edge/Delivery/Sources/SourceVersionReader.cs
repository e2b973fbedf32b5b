using System.Text;
using Millrace.Outbound;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>Reads a <see cref="SourceVersion"/> from HTTP response headers.</summary>
internal static class SourceVersionReader
{
    /// <summary>Reads the version from a response that arrived at <paramref name="now"/>.</summary>
    public static SourceVersion Read(OutboundResponse response, DateTimeOffset now) => new()
    {
        Tag = AsciiOrNull(response.Headers.ETag?.ToString()),
        ModifiedAt = response.ContentHeaders.LastModified,
        CacheControl = ReadCacheControl(response),
        Lifetime = ReadLifetime(response, now),
        SaidAt = now - (response.Headers.Age ?? TimeSpan.Zero),
        MediaType = AsciiOrNull(response.ContentHeaders.ContentType?.MediaType),
    };

    /// <summary>
    /// Applies the headers of a 304 response to the cached version. Without a new Expires header, the previous
    /// expiration time still applies (RFC 9111, section 4.3.4).
    /// </summary>
    public static SourceVersion Refresh(SourceVersion known, SourceVersion update) => known with
    {
        CacheControl = update.CacheControl ?? known.CacheControl,
        Lifetime = update.Lifetime
            ?? NotNegative(known.Lifetime - NotNegative(update.SaidAt - known.SaidAt).GetValueOrDefault()),
        SaidAt = update.SaidAt,
    };

    // Characters that cannot be forwarded are replaced, because dropping the header would lose "private" or "no-store".
    private static string? ReadCacheControl(OutboundResponse response) =>
        response.Headers.NonValidated.TryGetValues("Cache-Control", out var values)
            ? string.Concat(values.ToString().Select(letter => letter is '\t' or (>= ' ' and <= '~') ? letter : '?'))
            : null;

    private static TimeSpan? ReadLifetime(OutboundResponse response, DateTimeOffset now) =>
        response.ContentHeaders.NonValidated.Contains("Expires")
            ? NotNegative(response.ContentHeaders.Expires - (response.Headers.Date ?? now)) ?? TimeSpan.Zero
            : null;

    private static TimeSpan? NotNegative(TimeSpan? span) => span < TimeSpan.Zero ? TimeSpan.Zero : span;

    // Kestrel rejects response headers that are not ASCII.
    private static string? AsciiOrNull(string? text) => text is not null && Ascii.IsValid(text) ? text : null;
}
