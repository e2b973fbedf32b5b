using System.Globalization;

namespace Millrace.WebConsole.Account;

/// <summary>An origin from which a tenant's images may be fetched.</summary>
/// <param name="Host">The host name. A leading dot matches all subdomains.</param>
public sealed record AllowedOrigin(string Scheme, string Host, int? Port)
{
    private const string Wildcard = "://*.";

    /// <summary>Parses text such as <c>https://*.example.com</c>. Returns null if the text is not an origin.</summary>
    public static AllowedOrigin? Parse(string text)
    {
        text = text.Trim();
        if (!text.Contains("://", StringComparison.Ordinal)) text = "https://" + text;
        var prefix = text.Contains(Wildcard, StringComparison.Ordinal) ? "." : "";
        return Uri.TryCreate(text.Replace(Wildcard, "://", StringComparison.Ordinal), UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "", Fragment: "" }
            && url.HostNameType == UriHostNameType.Dns
            ? new(url.Scheme, prefix + url.IdnHost, url.IsDefaultPort ? null : url.Port)
            : null;
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Scheme}://{(Host.StartsWith('.') ? "*" : "")}{Host}{(Port is null ? "" : ":")}{Port}");
}
