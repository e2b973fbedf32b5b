using System.Net;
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
        UrlHash = SourceVersion.HashUrl(response.Url),
        CacheControl = ReadCacheControl(response),
        Lifetime = ReadLifetime(response, now),
        SaidAt = now - (response.Headers.Age ?? TimeSpan.Zero),
        MediaType = AsciiOrNull(response.ContentHeaders.ContentType?.MediaType),
    };

    /// <summary>Restricts a version by a redirect that led to it.</summary>
    public static SourceVersion AddRedirect(SourceVersion target, OutboundResponse redirect, DateTimeOffset now)
    {
        var stated = Read(redirect, now);
        var directives = CacheDirectives.Parse(stated.CacheControl);
        var lifetime = directives.NoCache || directives.NoStore
            ? TimeSpan.Zero
            : directives.SharedMaxAge ?? directives.MaxAge ?? stated.Lifetime;
        var isTemporary = redirect.Status is not (HttpStatusCode.MovedPermanently or HttpStatusCode.PermanentRedirect);
        var traits = target.Redirects | RedirectTraits.Followed;
        if (isTemporary && lifetime is null) traits |= RedirectTraits.WithoutLifetime;
        if (!directives.IsStorable) traits |= RedirectTraits.Private;
        if (directives.NoStore) traits |= RedirectTraits.NoStore;

        // The redirect and its target can have spent different times in caches.
        var rebased = stated.SaidAt + lifetime - target.SaidAt;
        return target with
        {
            Redirects = traits,
            RedirectLifetime = Enumerable.Min([target.RedirectLifetime, rebased]),
        };
    }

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
        Redirects = update.Redirects,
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
