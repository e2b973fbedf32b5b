using System.Net;

namespace Millrace.Hosting.Roles;

/// <summary>Validates listen URLs. A server that runs without API keys can listen only on loopback addresses.</summary>
internal static class Loopback
{
    /// <summary>Returns an error message if the URLs are not allowed; otherwise, null.</summary>
    /// <param name="urls">The listen URLs, separated by semicolons.</param>
    /// <param name="open">Whether the server runs without API keys.</param>
    /// <param name="name">The option or setting that contains the URLs.</param>
    public static string? Validate(string urls, bool open, string name = "--urls")
    {
        foreach (var url in urls.Split(';', StringSplitOptions.TrimEntries))
        {
            if (!Uri.TryCreate(ReplaceWildcardHost(url), UriKind.Absolute, out var uri)
                || uri.Scheme != Uri.UriSchemeHttp)
            {
                return $"{name}: '{url}' is not a valid HTTP listen URL. Example: http://127.0.0.1:8080.";
            }
            if (open && !IsLoopback(uri))
                return $"--open disables API keys and requires a loopback address, but '{url}' is not one.";
        }
        return null;
    }

    /// <summary>Returns the URL at which a process on this machine reaches a listener.</summary>
    public static string ToLocalUrl(string listenUrl) => listenUrl
        .Replace("//0.0.0.0:", "//127.0.0.1:", StringComparison.Ordinal)
        .Replace("//[::]:", "//localhost:", StringComparison.Ordinal);

    // Kestrel accepts * and + for all interfaces, but they are not valid hosts in a URI.
    private static string ReplaceWildcardHost(string url) =>
        url.Replace("//*:", "//[::]:", StringComparison.Ordinal).Replace("//+:", "//[::]:", StringComparison.Ordinal);

    private static bool IsLoopback(Uri uri) =>
        uri.Host == "localhost"
        || (IPAddress.TryParse(uri.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
