using System.Text.Json.Nodes;
using Millrace.Hosting;
using Millrace.Imaging.Dialects;

namespace Millrace.TenantSettings;

/// <summary>Converts between an origin such as <c>https://*.example.com</c> and the API's allowed source.</summary>
internal static class SourceOrigin
{
    private const string Wildcard = "://*.";

    /// <exception cref="UsageException">The text is not an HTTP or HTTPS origin.</exception>
    public static JsonNode Parse(string text)
    {
        var exact = text.Replace(Wildcard, "://", StringComparison.Ordinal);
        if (!Uri.TryCreate(exact, UriKind.Absolute, out var url)
            || url is not { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }
            || url.GetAsciiHost() is not { Length: > 0 } host)
        {
            throw new UsageException(
                $"'{text}' is not an origin. Specify a scheme and a host without a path, as in https://example.com.");
        }
        var source = new JsonObject { ["scheme"] = url.Scheme, ["host"] = (exact == text ? "" : ".") + host };
        if (!url.IsDefaultPort) source["port"] = url.Port;
        return source;
    }

    public static string Format(JsonNode? source)
    {
        var (scheme, host, port) = ($"{source!["scheme"]}", $"{source["host"]}", $"{source["port"]}");
        var hasDefaultPort = (scheme, port) is (_, "") or ("http", "80") or ("https", "443");
        return $"{scheme}://{(host.StartsWith('.') ? "*" : "")}{host}{(hasDefaultPort ? "" : ":" + port)}";
    }
}
