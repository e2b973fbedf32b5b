using Microsoft.AspNetCore.Http;
using Millrace.Core.Identity;
using Millrace.WebConsole.Layout;

namespace Millrace.WebConsole.Access;

/// <summary>
/// Middleware that sets the security headers and rejects cross-site requests. On a server without API keys, it also
/// rejects other machines and other host names.
/// </summary>
internal sealed class BrowserGuard(RequestDelegate next, ConsoleEnvironment environment)
{
    // MudBlazor positions and sizes elements with style attributes. Style elements remain forbidden.
    private const string Policy = "default-src 'none'; script-src 'self'; style-src 'self'; "
        + "style-src-attr 'unsafe-inline'; img-src 'self' blob: data:; connect-src 'self' blob:; base-uri 'self'; "
        + "form-action 'self'; frame-ancestors 'none'";

    public Task InvokeAsync(HttpContext context)
    {
        SetHeaders(context.Response.Headers);
        if (environment.IsOpen && !IsLocal(context))
        {
            return RejectAsync(context,
                "With --open, the console accepts only requests from this machine to localhost or a loopback address.");
        }
        return IsAllowedOrigin(context.Request)
            ? next(context)
            : RejectAsync(context,
                "The request did not come from a page of the console. If a proxy is in use, it must preserve the Host "
                + "header including the port, or send X-Forwarded-Host and be listed in Proxies:Trusted.");
    }

    private static void SetHeaders(IHeaderDictionary headers)
    {
        headers.ContentSecurityPolicy = Policy;
        headers.CacheControl = "no-store";
        headers.XContentTypeOptions = "nosniff";
        headers.XFrameOptions = "DENY";
        // With no-referrer, browsers would send "Origin: null" with the console's own forms.
        headers["Referrer-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
    }

    private static bool IsLocal(HttpContext context) => LocalClient.Matches(
        context.Request.Host.Host, context.Connection.RemoteIpAddress, context.Request.Headers.ContainsKey);

    // Browsers send Origin with every WebSocket handshake and every request that is not GET or HEAD.
    private static bool IsAllowedOrigin(HttpRequest request)
    {
        var site = request.Headers["Sec-Fetch-Site"].ToString();
        var isRead = HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method);
        if (!isRead || request.Path.StartsWithSegments(SiteMap.CircuitPath))
            return site.Length > 0 ? site == "same-origin" : HasOwnOrigin(request);
        return !SiteMap.IsForwarded(request.Path) || site is not ("cross-site" or "same-site");
    }

    // The scheme may be https although the request is plain HTTP, because an untrusted proxy can terminate TLS.
    private static bool HasOwnOrigin(HttpRequest request)
    {
        var (origin, host) = (request.Headers.Origin.ToString(), request.Host.ToUriComponent());
        return origin.Equals($"{request.Scheme}://{host}", StringComparison.OrdinalIgnoreCase)
            || origin.Equals($"https://{host}", StringComparison.OrdinalIgnoreCase);
    }

    private static Task RejectAsync(HttpContext context, string reason) =>
        Results.Text(reason + "\n", statusCode: StatusCodes.Status403Forbidden).ExecuteAsync(context);
}
