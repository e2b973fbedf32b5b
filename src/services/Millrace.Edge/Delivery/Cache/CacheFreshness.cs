using System.Globalization;
using System.Net.Http.Headers;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// What sources say to caches that many share, by Cache-Control (RFC 9111, RFC 5861). A clock that was set back makes
/// nothing hold.
/// </summary>
internal static class CacheFreshness
{
    private const string StaleWhileRevalidate = "stale-while-revalidate";
    private const string StaleIfError = "stale-if-error";

    // Some 68 years, as caches read what is longer.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(int.MaxValue);

    /// <summary>Whether pictures of it may be kept.</summary>
    public static bool IsCacheable(SourceVersion source) =>
        Read(source) is not ({ NoStore: true } or { Private: true });

    /// <summary>Whether it need not be asked whether it has changed.</summary>
    /// <param name="source">As it said last.</param>
    /// <param name="options">How long it holds where it does not say.</param>
    /// <param name="now">The time.</param>
    public static bool IsFresh(SourceVersion source, ImageCacheOptions options, DateTimeOffset now) =>
        IsWithin(source, GetLifetime(Read(source), options), now);

    /// <summary>
    /// Whether a picture of it may be shown while it is asked; parameters as of <see cref="IsFresh"/>.
    /// </summary>
    public static bool AllowsStaleWhileRevalidate(
        SourceVersion source, ImageCacheOptions options, DateTimeOffset now) =>
        AllowsStale(source, StaleWhileRevalidate, options.StaleWhileAsked, options, now);

    /// <summary>Whether a picture of it may be shown while it cannot be asked.</summary>
    public static bool AllowsStaleIfError(SourceVersion source, ImageCacheOptions options, DateTimeOffset now) =>
        AllowsStale(source, StaleIfError, options.StaleOnError, options, now);

    private static bool AllowsStale(
        SourceVersion source, string name, TimeSpan unsaid, ImageCacheOptions options, DateTimeOffset now)
    {
        var terms = Read(source);
        var more = terms switch
        {
            null => unsaid,
            { NoCache: true } or { NoStore: true } or { Private: true } => TimeSpan.Zero,
            { MustRevalidate: true } or { ProxyRevalidate: true } => TimeSpan.Zero,
            // s-maxage alone forbids it (RFC 9111, 5.2.2.10).
            _ => GetDirectiveDuration(terms, name) ?? (terms.SharedMaxAge is null ? unsaid : TimeSpan.Zero),
        };
        return more > TimeSpan.Zero && IsWithin(source, GetLifetime(terms, options) + more, now);
    }

    private static TimeSpan GetLifetime(CacheControlHeaderValue? terms, ImageCacheOptions options) => terms switch
    {
        { NoCache: true } or { NoStore: true } or { Private: true } => TimeSpan.Zero,
        { SharedMaxAge: { } shared } => shared,
        { MaxAge: { } own } => own,
        _ => options.SourceTtl,
    };

    private static bool IsWithin(SourceVersion source, TimeSpan length, DateTimeOffset now) =>
        source.SaidAt <= now && now - source.SaidAt < length;

    private static TimeSpan? GetDirectiveDuration(CacheControlHeaderValue terms, string name)
    {
        var said = terms.Extensions.FirstOrDefault(
            each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase))?.Value?.Trim('"');
        if (said is not { Length: > 0 } || !said.All(char.IsAsciiDigit)) return null;
        return int.TryParse(said, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : Longest;
    }

    private static CacheControlHeaderValue? Read(SourceVersion source) =>
        CacheControlHeaderValue.TryParse(source.CacheControl, out var terms) ? terms : null;
}
