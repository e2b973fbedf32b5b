using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web;

/// <summary>
/// Writes the rate limit headers (draft-ietf-httpapi-ratelimit-headers) and keeps Retry-After consistent with them.
/// </summary>
public static class RateHeaders
{
    /// <summary>The name of the header that reports the limit.</summary>
    public const string Policy = "RateLimit-Policy";

    /// <summary>The name of the header that reports the remaining quota.</summary>
    public const string Remaining = "RateLimit";

    private const string Name = "tenant";

    /// <summary>Formats a policy of <paramref name="quota"/> requests per <paramref name="window"/> seconds.</summary>
    public static string FormatPolicy(long quota, long window) =>
        string.Create(CultureInfo.InvariantCulture, $"\"{Name}\";q={quota};w={window}");

    /// <summary>Sets the header that reports how many requests remain in the given window.</summary>
    public static void SetRemaining(IHeaderDictionary headers, int requests, TimeSpan window) =>
        headers[Remaining] = string.Create(
            CultureInfo.InvariantCulture, $"\"{Name}\";r={requests};t={(long)Math.Ceiling(window.TotalSeconds)}");

    /// <summary>
    /// Sets Retry-After to the given delay, or to the end of the window in the RateLimit header if that is later.
    /// </summary>
    public static void SetRetryAfter(IHeaderDictionary headers, TimeSpan wait)
    {
        var current = headers[Remaining].ToString();
        var window = current.Length == 0 ? "0" : current[(current.LastIndexOf('=') + 1)..];
        headers.RetryAfter = Math.Max((long)wait.TotalSeconds, long.Parse(window, CultureInfo.InvariantCulture))
            .ToString(CultureInfo.InvariantCulture);
    }
}
