using System.Globalization;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The directives of an origin's Cache-Control header that matter to a shared cache (RFC 9111, RFC 5861). A malformed
/// directive does not invalidate the others, so <c>private</c> is never overlooked.
/// </summary>
internal readonly record struct CacheDirectives
{
    public bool NoStore { get; private init; }

    public bool Private { get; private init; }

    public bool NoCache { get; private init; }

    public bool MustRevalidate { get; private init; }

    public TimeSpan? MaxAge { get; private init; }

    public TimeSpan? SharedMaxAge { get; private init; }

    public TimeSpan? StaleWhileRevalidate { get; private init; }

    public TimeSpan? StaleIfError { get; private init; }

    /// <summary>Whether a shared cache may store the response.</summary>
    public bool IsStorable => !NoStore && !Private;

    public static CacheDirectives Parse(ReadOnlySpan<char> header)
    {
        var directives = default(CacheDirectives);
        if (header.IsEmpty) return directives;
        foreach (var range in header.SplitAny(',', ';'))
        {
            var directive = header[range];
            var equals = directive.IndexOf('=');
            var name = (equals < 0 ? directive : directive[..equals]).Trim();
            directives = directives.With(
                name.ToString().ToLowerInvariant(), equals < 0 ? null : ParseSeconds(directive[(equals + 1)..]));
        }
        return directives;
    }

    // An invalid lifetime means that the response is already stale (RFC 9111, section 4.2.1).
    private CacheDirectives With(string name, TimeSpan? value) => name switch
    {
        "max-age" => this with { MaxAge = MaxAge ?? value.GetValueOrDefault() },
        "s-maxage" => this with { SharedMaxAge = SharedMaxAge ?? value.GetValueOrDefault() },
        "stale-while-revalidate" => this with { StaleWhileRevalidate = value },
        "stale-if-error" => this with { StaleIfError = value },
        _ => WithFlag(name),
    };

    private CacheDirectives WithFlag(string name) => name switch
    {
        "no-store" => this with { NoStore = true },
        "private" => this with { Private = true },
        "no-cache" => this with { NoCache = true },
        "must-revalidate" or "proxy-revalidate" => this with { MustRevalidate = true },
        _ => this,
    };

    private static TimeSpan? ParseSeconds(ReadOnlySpan<char> text)
    {
        text = text.Trim().Trim('"');
        if (text.IsEmpty || text.ContainsAnyExceptInRange('0', '9')) return null;
        var fits = int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        return TimeSpan.FromSeconds(fits ? seconds : int.MaxValue);
    }
}
