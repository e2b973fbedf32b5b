using System.Globalization;
using Millrace.Imaging.Dialects;

namespace Millrace.WebConsole.Account;

/// <summary>Parses and formats the origins from which a tenant's images may be fetched.</summary>
public static class AllowedOrigin
{
    private const string Wildcard = "://*.";

    /// <summary>Parses text such as <c>https://*.example.com</c>. Returns null if the text is not an origin.</summary>
    public static SourceForm? Parse(string text)
    {
        text = text.Trim();
        if (!text.Contains("://", StringComparison.Ordinal)) text = "https://" + text;
        var prefix = text.Contains(Wildcard, StringComparison.Ordinal) ? "." : "";
        var withoutWildcard = text.Replace(Wildcard, "://", StringComparison.Ordinal);
        if (!Uri.TryCreate(withoutWildcard, UriKind.Absolute, out var url)) return null;
        if (url is not { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "" }) return null;
        if (url.HostNameType != UriHostNameType.Dns || url.GetAsciiHost() is not { Length: > 0 } host) return null;
        return new() { Scheme = url.Scheme, Host = prefix + host, Port = url.IsDefaultPort ? null : url.Port };
    }

    public static string Describe(this SourceForm source) => string.Create(
        CultureInfo.InvariantCulture,
        $"{source.Scheme}://{(source.Host.StartsWith('.') ? "*" : "")}{source.Host}{source.Port:':'0}");
}
