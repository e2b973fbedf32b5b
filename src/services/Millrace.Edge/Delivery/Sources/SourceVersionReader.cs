using System.Text;
using Microsoft.Net.Http.Headers;
using Millrace.Core.Objects;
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

    /// <summary>Reads the version of an object that was opened at <paramref name="now"/>.</summary>
    public static SourceVersion Read(SourceFile found, DateTimeOffset now) => new()
    {
        Tag = found.Version,
        ModifiedAt = found.ModifiedAt,
        CacheControl = Sanitize(found.CacheControl),
        Lifetime = string.IsNullOrEmpty(found.Expires) ? null
            : HeaderUtilities.TryParseDate(found.Expires, out var end) ? NotNegative(end - now)
            : TimeSpan.Zero,
        SaidAt = now,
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
        RedirectLifetime = update.RedirectLifetime,
        SaidAt = update.SaidAt,
    };

    // A response with "Vary: *" never matches a later request (RFC 9111, section 4.1).
    private static string? ReadCacheControl(OutboundResponse response) =>
        response.Headers.Vary.Contains("*") ? "no-store"
        : response.Headers.NonValidated.TryGetValues("Cache-Control", out var values) ? Sanitize(values.ToString())
        : null;

    // Characters that cannot be forwarded are replaced, because dropping the header would lose "private" or "no-store".
    private static string? Sanitize(string? header) => string.IsNullOrEmpty(header)
        ? null
        : string.Concat(header.Select(letter => letter is '\t' or (>= ' ' and <= '~') ? letter : '?'));

    private static TimeSpan? ReadLifetime(OutboundResponse response, DateTimeOffset now) =>
        response.ContentHeaders.NonValidated.Contains("Expires")
            ? NotNegative(response.ContentHeaders.Expires - (response.Headers.Date ?? now)) ?? TimeSpan.Zero
            : null;

    private static TimeSpan? NotNegative(TimeSpan? span) => span < TimeSpan.Zero ? TimeSpan.Zero : span;

    // Kestrel rejects response headers that are not ASCII.
    private static string? AsciiOrNull(string? text) => text is not null && Ascii.IsValid(text) ? text : null;
}
