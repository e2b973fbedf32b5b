using System.Net;
using System.Text.RegularExpressions;
using Millrace.Core.Outbound;
using Millrace.Imaging.Dialects;

namespace Millrace.Outbound;

/// <summary>
/// Builds request URLs without changing their percent-encoding. <see cref="Uri"/> normally rewrites sequences such as
/// <c>%7E</c>, which invalidates the signature of a presigned URL.
/// </summary>
internal static partial class RequestTargets
{
    private static readonly UriCreationOptions Verbatim = new()
    {
        DangerousDisablePathAndQueryCanonicalization = true,
    };

    /// <summary>
    /// Returns the URL to send. Dot segments are resolved, so that the server receives the path that was validated.
    /// </summary>
    /// <param name="text">The URL as written. Must have passed <see cref="OutboundUrl.Check"/>.</param>
    /// <param name="url">The parsed form of <paramref name="text"/>.</param>
    public static Uri Create(string text, Uri url)
    {
        var (path, query) = Split(text);
        if (Uri.UnescapeDataString(path) != Uri.UnescapeDataString(url.AbsolutePath)) path = url.AbsolutePath;
        return new Uri(url.GetLeftPart(UriPartial.Authority) + path + query, Verbatim);
    }

    /// <summary>Returns the absolute target of a redirect, or null if the response is not a redirect.</summary>
    /// <param name="text">The requested URL as written.</param>
    /// <param name="url">The parsed form of <paramref name="text"/>.</param>
    public static string? GetRedirect(HttpResponseMessage response, string text, Uri url) =>
        response.StatusCode is HttpStatusCode.MovedPermanently or HttpStatusCode.Found or HttpStatusCode.SeeOther
            or HttpStatusCode.TemporaryRedirect or HttpStatusCode.PermanentRedirect
        && response.Headers.NonValidated.TryGetValues("Location", out var values)
        && values.First().Trim() is { Length: > 0 } location
            ? WebUrl.Escape(Resolve(location, Split(text).Path, url))
            : null;

    // RFC 3986, section 5.2. Create removes the dot segments.
    private static string Resolve(string location, string path, Uri url)
    {
        if (Scheme().IsMatch(location)) return location;
        if (location.StartsWith("//", StringComparison.Ordinal)) return $"{url.Scheme}:{location}";
        var basePath = location[0] switch
        {
            '/' => "",
            '?' or '#' => path,
            _ => path.Length == 0 ? "/" : path[..(path.LastIndexOf('/') + 1)],
        };
        return url.GetLeftPart(UriPartial.Authority) + basePath + location;
    }

    private static (string Path, string Query) Split(string text)
    {
        var groups = PathAndQuery().Match(text).Groups;
        return (groups["path"].Value, groups["query"].Value);
    }

    [GeneratedRegex("^[A-Za-z][A-Za-z0-9+.-]*:")]
    private static partial Regex Scheme();

    [GeneratedRegex("^[^:]+://[^/?#]*(?<path>[^?#]*)(?<query>[^#]*)")]
    private static partial Regex PathAndQuery();
}
