namespace Millrace.Urls.Signing;

/// <summary>
/// A picture's request target cut into its signature and what that is over. Whoever checks signatures does so before
/// anything else is read, so that strangers learn nothing from refusals.
/// </summary>
/// <param name="Signature">The first segment as written, in the target that it was read from; never empty.</param>
/// <param name="Path">The rest from its slash on, with what proxies broke in it repaired.</param>
public readonly record struct SignedPath(ReadOnlyMemory<char> Signature, string Path)
{
    /// <summary>Puts both together.</summary>
    public SignedPath(string signature, string path)
        : this(signature.AsMemory(), path)
    {
    }

    /// <summary>The segment after which a source stands as it is.</summary>
    internal const string Plain = "plain";

    private const string PlainSegment = "/" + Plain + "/";
    private const string Colon = "%3A";

    /// <summary>
    /// Cuts the query and the prefix off, then the signature; null: there is none, or nothing behind it.
    /// </summary>
    /// <param name="rawTarget">The request target as it was sent, not decoded.</param>
    /// <param name="prefix">What stands before the signature; empty: nothing.</param>
    public static SignedPath? Read(string rawTarget, string prefix = "")
    {
        var path = rawTarget.AsMemory();
        var query = rawTarget.IndexOf('?', StringComparison.Ordinal);
        if (query >= 0) path = path[..query];
        if (path.Span.StartsWith(prefix, StringComparison.Ordinal)) path = path[prefix.Length..];
        if (path.Span.StartsWith('/')) path = path[1..];
        var end = path.Span.IndexOf('/');
        return end <= 0 || end == path.Length - 1 ? null : new(path[..end], Repaired(path.Span[end..]));
    }

    // Proxies write %3A for a colon, and one slash for two.
    private static string Repaired(ReadOnlySpan<char> rest)
    {
        var plain = rest.IndexOf(PlainSegment);
        var options = plain < 0 ? rest : rest[..plain];
        var source = plain < 0 ? [] : rest[plain..];
        var slashes = MissingSlashes(source);
        if (slashes.Length == 0 && options.IndexOf(Colon) < 0) return rest.ToString();
        var mended = options.ToString().Replace(Colon, ":", StringComparison.Ordinal);
        var scheme = slashes.Length == 0 ? 0 : source.IndexOf(":/") + 1;
        return string.Concat(mended, source[..scheme], slashes, source[scheme..]);
    }

    // What is missing between "/plain/scheme:" and "/x".
    private static string MissingSlashes(ReadOnlySpan<char> source)
    {
        if (source.Length <= PlainSegment.Length) return "";
        var url = source[PlainSegment.Length..];
        var colon = url.IndexOf(":/");
        if (colon <= 0 || url[..colon].ContainsAnyExcept(SourceText.SchemeLetters)) return "";
        if (url.Length == colon + 2 || url[colon + 2] == '/') return "";
        return url[..colon].SequenceEqual("local") ? "//" : "/";
    }
}
