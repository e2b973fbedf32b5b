using System.Globalization;
using Microsoft.AspNetCore.Http;

namespace Millrace.Web;

/// <summary>
/// The headers by which callers pace themselves (draft-ietf-httpapi-ratelimit-headers). The two that name a time never
/// contradict each other: who waits for one of them need not wait for the other.
/// </summary>
public static class RateHeaders
{
    /// <summary>The header that tells the limit.</summary>
    public const string Policy = "RateLimit-Policy";

    /// <summary>The header that tells what is left of it.</summary>
    public const string Left = "RateLimit";

    private const string Name = "tenant";

    /// <summary>Tells a tenant's policy: so many requests in so many seconds.</summary>
    public static string WritePolicy(long quota, long window) =>
        string.Create(CultureInfo.InvariantCulture, $"\"{Name}\";q={quota};w={window}");

    /// <summary>Tells what is left of it: no more than so many requests within the next seconds.</summary>
    public static void SetLeft(IHeaderDictionary headers, int requests, TimeSpan window) =>
        headers[Left] = string.Create(
            CultureInfo.InvariantCulture, $"\"{Name}\";r={requests};t={(long)Math.Ceiling(window.TotalSeconds)}");

    /// <summary>
    /// Tells when to come again: not before the window ends in which what is left must do.
    /// </summary>
    public static void SetRetryAfter(IHeaderDictionary headers, TimeSpan wait)
    {
        var told = headers[Left].ToString();
        var window = told.Length == 0 ? "0" : told[(told.LastIndexOf('=') + 1)..];
        headers.RetryAfter = Math.Max((long)wait.TotalSeconds, long.Parse(window, CultureInfo.InvariantCulture))
            .ToString(CultureInfo.InvariantCulture);
    }
}
