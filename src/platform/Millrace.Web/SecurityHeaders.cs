using Microsoft.AspNetCore.Http;

namespace Millrace.Web;

/// <summary>
/// Sets the security headers that disable MIME sniffing, script execution and framing. No CORS headers are set, so
/// pages from other origins cannot read the responses.
/// </summary>
public static class SecurityHeaders
{
    // Responses are images, JSON or text, so they never need to load resources or run scripts.
    private const string DenyAllPolicy = "default-src 'none'; frame-ancestors 'none'; sandbox";

    /// <summary>Sets the security headers on a response.</summary>
    /// <param name="isPage">Whether the response is an HTML page that sets its own content security policy.</param>
    public static void Set(HttpContext context, bool isPage = false)
    {
        var headers = context.Response.Headers;
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (!isPage) headers.ContentSecurityPolicy = DenyAllPolicy;
    }
}
