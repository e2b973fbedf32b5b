using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Millrace.Web.Health;

/// <summary>The liveness and readiness endpoints that every Millrace service provides.</summary>
public static class HealthEndpoints
{
    /// <summary>
    /// Maps the endpoints of a role that serves an API, and returns their group so that the caller can add an access
    /// policy. The endpoints also accept HEAD, which some load balancers use, and are excluded from HTTP metrics.
    /// </summary>
    /// <param name="ready">Checks readiness and responds with <c>WriteReadinessAsync</c>.</param>
    /// <param name="liveAliases">Additional paths for the liveness endpoint.</param>
    public static RouteGroupBuilder MapApiHealth(
        this IEndpointRouteBuilder routes, RequestDelegate ready, params string[] liveAliases) =>
        Map(routes, [HttpMethods.Get, HttpMethods.Head], ready, liveAliases).DisableHttpMetrics();

    /// <summary>Maps the endpoints of a role that has no API, such as the worker.</summary>
    /// <param name="getNotReadyReason">Returns the reason that the role is not ready, or null if it is ready.</param>
    public static void MapBackgroundHealth(this IEndpointRouteBuilder routes, Func<string?> getNotReadyReason) =>
        Map(routes, [HttpMethods.Get], context => WriteReadinessAsync(context, getNotReadyReason()), []);

    /// <summary>
    /// Returns whether a readiness request asks only for the process's own state. Load balancers do so, because an
    /// outage of a shared dependency would otherwise remove all replicas at once.
    /// </summary>
    public static bool IsLocalScope(HttpRequest request) =>
        string.Equals(request.Query["scope"], "local", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Responds with 200 if the service is ready (the reason is null), or with 503 and the reason as plain text.
    /// </summary>
    public static Task WriteReadinessAsync(HttpContext context, string? notReadyReason)
    {
        if (notReadyReason is null) return WriteOkAsync(context);
        context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        return WriteAsync(context, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes(notReadyReason + "\n"));
    }

    /// <summary>
    /// Responds with 200 if the service is ready (<paramref name="problem"/> is null), or with the given error.
    /// </summary>
    public static Task WriteReadinessAsync(HttpContext context, Problem? problem) =>
        problem is null ? WriteOkAsync(context) : ProblemWriter.WriteAsync(context, problem);

    /// <summary>Writes a response that must not be cached, because it reports the current state.</summary>
    private static async Task WriteAsync(HttpContext context, string contentType, ReadOnlyMemory<byte> body)
    {
        context.Response.ContentType = contentType;
        context.Response.ContentLength = body.Length;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.Body.WriteAsync(body, context.RequestAborted);
    }

    private static RouteGroupBuilder Map(
        IEndpointRouteBuilder routes, string[] methods, RequestDelegate ready, string[] liveAliases)
    {
        var group = routes.MapGroup("");
        // Liveness succeeds whenever the process can respond. A process that fails this check should be restarted.
        foreach (var path in liveAliases.Prepend("/health/live")) group.MapMethods(path, methods, WriteOkAsync);
        group.MapMethods("/health/ready", methods, ready);
        return group;
    }

    private static Task WriteOkAsync(HttpContext context) => WriteAsync(context, "text/plain", "ok\n"u8.ToArray());
}
