using Millrace.Imaging.Dialects;

namespace Millrace.Urls.Mounting;

/// <summary>
/// The sources that the server or a mount may use. URLs are normalized before matching, so that dot segments or a host
/// name in the query cannot satisfy a pattern.
/// </summary>
/// <param name="allowed">The allowed prefixes. An empty list allows every source.</param>
/// <param name="exact">Complete URLs that are allowed in addition.</param>
public sealed class SourceAllowList(IReadOnlyList<string> allowed, IReadOnlyList<string>? exact = null)
{
    private readonly HashSet<string> _exact = [.. (exact ?? []).Select(Normalize)];

    private readonly SourcePattern[] _patterns =
    [
        .. allowed.Select(LocalUrl.RemoveDotSegments).SelectMany(ExpandHostPattern)
            .Select(text => new SourcePattern(WebUrl.IsWeb(text) ? WebUrl.Escape(text) : text)),
    ];

    /// <summary>The allowed prefixes, one per line.</summary>
    public string Text { get; } = string.Join('\n', allowed);

    /// <summary>
    /// Whether a URL may be fetched. With an encoded parent segment, it could name any file on its host, so the whole
    /// host must be allowed.
    /// </summary>
    public bool Allows(Uri url) => IsListed(
        WebUrl.HasParentSegment(url.AbsolutePath) ? url.GetLeftPart(UriPartial.Authority) + "/" : url.AbsoluteUri);

    /// <summary>Whether an image in the server's own stores may be read.</summary>
    public bool Allows(string source)
    {
        source = LocalUrl.RemoveDotSegments(source);
        if (source.Split('/').Any(segment => segment is "." or "..")) return false;
        return IsListed(source) && IsListedWithoutQuery(source);
    }

    /// <summary>Whether a source of any kind may be used.</summary>
    public bool AllowsSource(string source) => WebUrl.IsWeb(source)
        ? Uri.TryCreate(WebUrl.Escape(source), UriKind.Absolute, out var url) && Allows(url)
        : Allows(source);

    private bool IsListed(string source) =>
        _patterns.Length == 0 || _exact.Contains(source) || Array.Exists(_patterns, pattern => pattern.Matches(source));

    // A store can ignore the text after a question mark, so that text must not be what satisfies a pattern.
    private bool IsListedWithoutQuery(string source) =>
        source.IndexOf('?') is var query && (query < 0 || _exact.Contains(source) || IsListed(source[..query]));

    internal static string Normalize(string source) =>
        WebUrl.IsWeb(source) && Uri.TryCreate(WebUrl.Escape(source), UriKind.Absolute, out var url)
            ? url.AbsoluteUri
            : LocalUrl.RemoveDotSegments(source);

    // https://example.com matches that host on any port, but not https://example.com.other.org.
    private static string[] ExpandHostPattern(string text)
    {
        var host = text.IndexOf("://", StringComparison.Ordinal) + 3;
        return host < 3 || host == text.Length || text.IndexOf('/', host) >= 0 ? [text] : [text + "/", text + ":*/"];
    }
}
