using System.Text.RegularExpressions;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>
/// The sources that the server's own URLs may name. They are judged by what would be asked for, not by how it is
/// written: dots lead out of folders, and behind a question mark any host's name can stand.
/// </summary>
internal sealed partial class SourceAllowList(IReadOnlyList<string> allowed)
{
    private readonly SourcePattern[] _patterns =
    [
        .. allowed.SelectMany(ExpandHostPattern).Select(text => new SourcePattern(IsWeb(text) ? Escape(text) : text)),
    ];

    /// <summary>Whether a URL may be fetched.</summary>
    public bool Allows(Uri url) => IsListed(url.AbsoluteUri);

    /// <summary>Whether a picture of the server's own stores may be read.</summary>
    public bool Allows(string source) =>
        !source.Split('/').Any(segment => segment is "." or "..") && IsListed(source);

    /// <summary>Whether a source is fetched over HTTP.</summary>
    public static bool IsWeb(string source) =>
        source.StartsWith("https://", StringComparison.OrdinalIgnoreCase)
        || source.StartsWith("http://", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// A URL as HTTP has it: what its path and query hold of blanks, umlauts and lone percent signs is escaped.
    /// </summary>
    public static string Escape(string url)
    {
        var host = url.IndexOf("://", StringComparison.Ordinal) + 3;
        var path = host < 3 ? -1 : url.AsSpan(host).IndexOfAny("/?#");
        if (path < 0) return url;
        path += host;
        return url[..path] + Unescaped().Replace(url[path..], part => Uri.EscapeDataString(part.Value));
    }

    private bool IsListed(string source) =>
        _patterns.Length == 0 || Array.Exists(_patterns, pattern => pattern.Matches(source));

    // https://example.com is that host at any port, and not https://example.com.elsewhere.org.
    private static string[] ExpandHostPattern(string text)
    {
        var host = text.IndexOf("://", StringComparison.Ordinal) + 3;
        return host < 3 || host == text.Length || text.IndexOf('/', host) >= 0 ? [text] : [text + "/", text + ":*/"];
    }

    [GeneratedRegex(@"%(?![0-9A-Fa-f]{2})|[^!-\[\]-~]+")]
    private static partial Regex Unescaped();
}
