using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Millrace.WebConsole.Access;

/// <summary>
/// Marks cookies as <c>Secure</c> if the browser has loaded the console over HTTPS. The request's scheme does not tell,
/// because a proxy that is not trusted can terminate TLS.
/// </summary>
internal static class SecureCookies
{
    private static readonly object HttpsKey = new();

    public static void UseSecureCookies(this IApplicationBuilder app) => app.UseCookiePolicy(new()
    {
        OnAppendCookie = cookie => cookie.CookieOptions.Secure |= IsHttpsPage(cookie.Context),
    });

    /// <summary>Declares that a request continues a sign-in that began on an HTTPS page.</summary>
    public static void SetHttpsPage(HttpContext context) => context.Items[HttpsKey] = true;

    /// <summary>Returns whether a request comes from a page of the console that was loaded over HTTPS.</summary>
    public static bool IsHttpsPage(HttpContext context)
    {
        if (context.Items.ContainsKey(HttpsKey)) return true;

        // BrowserGuard has rejected the forms of other origins, but a link can be on any site.
        var headers = context.Request.Headers;
        if (HttpMethods.IsPost(context.Request.Method)) return IsHttps(headers.Origin);
        return headers["Sec-Fetch-Site"] == "same-origin" && IsHttps(headers.Referer);
    }

    private static bool IsHttps(string? url) => url?.StartsWith("https://", StringComparison.Ordinal) == true;
}
