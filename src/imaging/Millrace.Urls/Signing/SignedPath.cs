namespace Millrace.Urls.Signing;

/// <summary>
/// The request target of an image URL, split into the signature and the signed path. Callers must verify the signature
/// before parsing the path, so that error messages reveal nothing to unauthenticated clients.
/// </summary>
/// <param name="Signature">The first path segment, as a slice of the request target. Never empty.</param>
/// <param name="Path">The rest of the path, starting with a slash, with common proxy rewrites reverted.</param>
public readonly record struct SignedPath(ReadOnlyMemory<char> Signature, string Path)
{
    public SignedPath(string signature, string path)
        : this(signature.AsMemory(), path)
    {
    }

    /// <summary>The path segment that introduces a plain (not Base64-encoded) source URL.</summary>
    internal const string Plain = "plain";

    private const string PlainSegment = "/" + Plain + "/";
    private const string Colon = "%3A";

    /// <summary>
    /// Removes the query string and the prefix, then splits off the signature. Returns null if the signature or the
    /// path after it is missing.
    /// </summary>
    /// <param name="rawTarget">The request target, not percent-decoded.</param>
    /// <param name="prefix">The path prefix before the signature, or an empty string.</param>
    public static SignedPath? Read(string rawTarget, string prefix = "")
    {
        var path = rawTarget.AsMemory();
        var query = rawTarget.IndexOf('?', StringComparison.Ordinal);
        if (query >= 0) path = path[..query];
        if (path.Span.StartsWith(prefix, StringComparison.Ordinal)) path = path[prefix.Length..];
        if (path.Span.StartsWith('/')) path = path[1..];
        var end = path.Span.IndexOf('/');
        return end <= 0 || end == path.Length - 1 ? null : new(path[..end], RevertProxyRewrites(path.Span[end..]));
    }

    /// <summary>Returns the path without the empty segments that joining a URL can leave after the signature.</summary>
    internal SignedPath TrimSlashes() => Path is ['/', '/', ..] ? this with { Path = "/" + Path.TrimStart('/') } : this;

    // Some proxies encode colons as %3A and merge consecutive slashes.
    private static string RevertProxyRewrites(ReadOnlySpan<char> rest)
    {
        var plain = rest.IndexOf(PlainSegment);
        var options = plain < 0 ? rest : rest[..plain];
        var source = plain < 0 ? [] : rest[plain..];
        var slashes = GetMissingSlashes(source);
        if (slashes.Length == 0 && options.IndexOf(Colon) < 0) return rest.ToString();
        var mended = options.ToString().Replace(Colon, ":", StringComparison.Ordinal);
        var scheme = slashes.Length == 0 ? 0 : source.IndexOf(":/") + 1;
        return string.Concat(mended, source[..scheme], slashes, source[scheme..]);
    }

    // Returns the slashes to restore after "/plain/scheme:" if a proxy merged consecutive slashes.
    private static string GetMissingSlashes(ReadOnlySpan<char> source)
    {
        if (source.Length <= PlainSegment.Length) return "";
        var url = source[PlainSegment.Length..];
        var colon = url.IndexOf(":/");
        if (colon <= 0 || url[..colon].ContainsAnyExcept(SourceDecoder.SchemeCharacters)) return "";
        if (url.Length == colon + 2 || url[colon + 2] == '/') return "";
        return url[..colon] is "local" or "original" ? "//" : "/";
    }
}
