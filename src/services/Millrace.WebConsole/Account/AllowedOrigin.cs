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
        return Uri.TryCreate(text.Replace(Wildcard, "://", StringComparison.Ordinal), UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "" }
            && url.HostNameType == UriHostNameType.Dns && url.GetAsciiHost() is { Length: > 0 } host
            ? new() { Scheme = url.Scheme, Host = prefix + host, Port = url.IsDefaultPort ? null : url.Port }
            : null;
    }

    public static string Describe(this SourceForm source) => string.Create(
        CultureInfo.InvariantCulture,
        $"{source.Scheme}://{(source.Host.StartsWith('.') ? "*" : "")}{source.Host}{source.Port:':'0}");
}
