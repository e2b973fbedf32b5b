using System.Globalization;
using System.Net.Http.Headers;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// What sources say to caches that many share, by Cache-Control (RFC 9111, RFC 5861). A clock that was set back makes
/// nothing hold.
/// </summary>
internal static class SourceTerms
{
    private const string WhileAsked = "stale-while-revalidate";
    private const string OnError = "stale-if-error";

    // Some 68 years, as caches read what is longer.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(int.MaxValue);

    /// <summary>Whether pictures of it may be kept.</summary>
    public static bool MayBeKept(SourceVersion source) => Read(source) is not ({ NoStore: true } or { Private: true });

    /// <summary>Whether it need not be asked whether it has changed.</summary>
    /// <param name="source">As it said last.</param>
    /// <param name="options">How long it holds where it does not say.</param>
    /// <param name="now">The time.</param>
    public static bool Hold(SourceVersion source, PictureCacheOptions options, DateTimeOffset now) =>
        IsWithin(source, LengthOf(Read(source), options), now);

    /// <summary>Whether a picture of it may be shown while it is asked; parameters as of <see cref="Hold"/>.</summary>
    public static bool HoldWhileAsked(SourceVersion source, PictureCacheOptions options, DateTimeOffset now) =>
        HoldLonger(source, WhileAsked, options.StaleWhileAsked, options, now);

    /// <summary>Whether a picture of it may be shown while it cannot be asked.</summary>
    public static bool HoldOnError(SourceVersion source, PictureCacheOptions options, DateTimeOffset now) =>
        HoldLonger(source, OnError, options.StaleOnError, options, now);

    private static bool HoldLonger(
        SourceVersion source, string name, TimeSpan unsaid, PictureCacheOptions options, DateTimeOffset now)
    {
        var terms = Read(source);
        var more = terms switch
        {
            null => unsaid,
            { NoCache: true } or { NoStore: true } or { Private: true } => TimeSpan.Zero,
            { MustRevalidate: true } or { ProxyRevalidate: true } => TimeSpan.Zero,
            // s-maxage alone forbids it (RFC 9111, 5.2.2.10).
            _ => Said(terms, name) ?? (terms.SharedMaxAge is null ? unsaid : TimeSpan.Zero),
        };
        return more > TimeSpan.Zero && IsWithin(source, LengthOf(terms, options) + more, now);
    }

    private static TimeSpan LengthOf(CacheControlHeaderValue? terms, PictureCacheOptions options) => terms switch
    {
        { NoCache: true } or { NoStore: true } or { Private: true } => TimeSpan.Zero,
        { SharedMaxAge: { } shared } => shared,
        { MaxAge: { } own } => own,
        _ => options.SourceTtl,
    };

    private static bool IsWithin(SourceVersion source, TimeSpan length, DateTimeOffset now) =>
        source.SaidAt <= now && now - source.SaidAt < length;

    private static TimeSpan? Said(CacheControlHeaderValue terms, string name)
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
