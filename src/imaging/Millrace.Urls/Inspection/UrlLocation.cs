using Millrace.Imaging.Dialects;

namespace Millrace.Urls.Inspection;

/// <summary>A URL that a user entered, split where the part that its dialect defines begins.</summary>
/// <param name="Origin">
/// The scheme, host and port, with any path that a reverse proxy removes. Empty if only a path was entered.
/// </param>
/// <param name="Tenant">The text in a <c>/t/TENANT/</c> prefix, or null if there is none.</param>
/// <param name="Target">The rest of the URL.</param>
public sealed record UrlLocation(string Origin, string? Tenant, string Target)
{
    /// <summary>The lowercase host name, or an empty string if the URL has no valid one.</summary>
    public string Host => Uri.TryCreate(Origin, UriKind.Absolute, out var url) ? url.GetAsciiHost() : "";

    /// <summary>
    /// Splits a URL. The server's path prefix is optional, and a fragment is ignored. Characters that a URL cannot
    /// contain are percent-encoded, because a signature must cover the URL as a browser sends it.
    /// </summary>
    /// <param name="baseUrl">The server's public URL without a trailing slash, or null if it is unknown.</param>
    public static UrlLocation Split(string text, string pathPrefix, string? baseUrl = null)
    {
        text = text.Split('#')[0].Trim();
        var known = GetOrigin(baseUrl, pathPrefix);
        var (origin, target) = text.StartsWith(known + "/", StringComparison.Ordinal)
            ? (known, text[known.Length..])
            : SplitOrigin(text);
        if (target.StartsWith(pathPrefix + "/", StringComparison.Ordinal)) target = target[pathPrefix.Length..];
        return target.Split('/', 4) is ["", "t", { Length: > 0 } tenant, var rest]
            ? new(origin, tenant, Encode("/" + rest))
            : new(origin, null, Encode(target));
    }

    /// <summary>Returns the origin of the URLs under a base URL, which can already end with the path prefix.</summary>
    internal static string GetOrigin(string? baseUrl, string pathPrefix)
    {
        var origin = baseUrl?.TrimEnd('/') ?? "";
        return SplitOrigin(origin + "/").Target.EndsWith(pathPrefix + "/", StringComparison.Ordinal)
            ? origin[..^pathPrefix.Length]
            : origin;
    }

    private static string Encode(string target) => string.Concat(target.EnumerateRunes().Select(
        letter => IsUrlCharacter(letter.Value) ? letter.ToString() : Uri.EscapeDataString(letter.ToString())));

    // The characters of RFC 3986, section 2.
    private static bool IsUrlCharacter(int code) =>
        code is > ' ' and <= '~' and not ('"' or '<' or '>' or '\\' or '^' or '`' or '{' or '|' or '}');

    private static (string Origin, string Target) SplitOrigin(string text)
    {
        if (text.StartsWith('/')) return ("", text);
        // A path without its leading slash can contain a source URL, which is not the origin.
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        if (scheme < 0 || text.IndexOf('/', StringComparison.Ordinal) < scheme) return ("", "/" + text);
        var slash = text.IndexOf('/', scheme + 3);
        return slash < 0 ? (text, "/") : (text[..slash], text[slash..]);
    }
}
