using System.Text.RegularExpressions;

namespace Millrace.Imaging.Dialects;

/// <summary>Inspects and escapes the URLs of sources that are fetched over HTTP.</summary>
public static partial class WebUrl
{
    // A CDN, a proxy and the origin can each decode a path.
    private const int DecodingsMax = 3;

    /// <summary>Returns whether a URL is fetched over HTTP.</summary>
    public static bool IsWeb(ReadOnlySpan<char> url) =>
        url.StartsWith("https://", StringComparison.OrdinalIgnoreCase)
        || url.StartsWith("http://", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Returns a URL's host in ASCII, or an empty string if it is not a valid international domain name.
    /// <see cref="Uri"/> parses such URLs without an error.
    /// </summary>
    public static string GetAsciiHost(this Uri url)
    {
        try
        {
#pragma warning disable RS0030 // This method is the replacement for the banned property.
            return url.IdnHost;
#pragma warning restore RS0030
        }
        catch (UriFormatException)
        {
            return "";
        }
    }

    /// <summary>
    /// Returns whether any common server could find a <c>..</c> segment in a path. nginx decodes <c>%2F</c>, IIS
    /// accepts a backslash and trailing spaces, and Tomcat removes the text after a semicolon.
    /// </summary>
    /// <param name="url">A percent-encoded URL or path. Its query is ignored.</param>
    public static bool HasParentSegment(string url)
    {
        var path = url.Split('?', 2)[0];
        for (var i = 0; i < DecodingsMax; i++) path = Uri.UnescapeDataString(path);
        return path.Contains("..", StringComparison.Ordinal)
            && path.Split(['/', '\\', ';', '?', '#'], StringSplitOptions.TrimEntries).Contains("..");
    }

    /// <summary>
    /// Percent-encodes spaces, non-ASCII characters, backslashes and stray percent signs after the host. Existing
    /// escape sequences are not changed.
    /// </summary>
    public static string Escape(string url)
    {
        var host = url.IndexOf("://", StringComparison.Ordinal) + 3;
        var path = host < 3 ? -1 : url.AsSpan(host).IndexOfAny("/?#");
        if (path < 0) return url;
        path += host;
        return url[..path] + EscapePath(url[path..]);
    }

    /// <summary>Applies <see cref="Escape"/> to a URL without a scheme and a host.</summary>
    public static string EscapePath(string path) => Unescaped().Replace(path, part => Uri.EscapeDataString(part.Value));

    [GeneratedRegex(@"%(?![0-9A-Fa-f]{2})|[^!-\[\]-~]+")]
    private static partial Regex Unescaped();
}
