using System.Diagnostics;
using System.Globalization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Millrace.Core.Availability;
using Millrace.Edge.Http.Callers;

namespace Millrace.Edge.Http.Telemetry;

/// <summary>
/// Middleware that logs one entry per request, identified by the ID in the <c>Millrace-Job</c> response header. The ID
/// and tenant are also added to the request's trace. Query strings, keys and error details are never logged, because
/// they can contain secrets.
/// </summary>
internal sealed partial class RequestLog(
    IOptions<TelemetryOptions> options, TimeProvider time, ILogger<RequestLog> log)
{
    private const string None = "-";

    // Separate limits, so that neither successes nor one tenant's rejected requests can hide the service's failures.
    private readonly LogRateLimit _successes = new(options.Value.LinesPerSecondMax, time);
    private readonly LogRateLimit _clientErrors = new(options.Value.LinesPerSecondMax, time);
    private readonly LogRateLimit _serverErrors = new(options.Value.LinesPerSecondMax, time);

    /// <summary>Runs the rest of the pipeline and logs the outcome.</summary>
    public async Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        if (!IsLogged(context.Request.Path))
        {
            await next(context);
            return;
        }
        var (facts, span, began) = (new RequestLogData(), Activity.Current, time.GetTimestamp());
        context.Features.Set(facts);
        try
        {
            await next(context);
        }
        finally
        {
            if (span is not null) AddTags(span, context, facts);
            WriteEntry(context, facts, time.GetElapsedTime(began));
        }
    }

    private static void AddTags(Activity span, HttpContext context, RequestLogData facts) => span
        .SetTag("millrace.job", context.TraceIdentifier)
        .SetTag("millrace.tenant", GetTenant(context))
        .SetTag("millrace.request_id", ClientRequestId.Read(context.Request))
        .SetTag(EdgeActivities.WorkerTag, facts.Timing.Worker);

    private static string GetTenant(HttpContext context) =>
        context.Features.Get<AuthenticatedCaller>()?.Caller.Tenant ?? None;

    private void WriteEntry(HttpContext context, RequestLogData facts, TimeSpan took)
    {
        var reason = GetFailureReason(context, facts);
        if (reason is null && !IsSampled(context.TraceIdentifier)) return;
        if (!GetLimit(reason, context.Response.StatusCode).TryAcquire(out var suppressed)) return;
        if (suppressed > 0) LogUntold(suppressed);
        var (client, source) = GetDetails(context, facts, hasFailed: reason is not null);
        LogRequest(
            context.TraceIdentifier, GetTenant(context), context.Request.Method, GetRoutePattern(context),
            context.Response.StatusCode,
            reason ?? "ok", facts.BytesIn, context.Response.ContentLength ?? 0, Milliseconds(took),
            Milliseconds(facts.Timing.Queued), Milliseconds(facts.Timing.Converted),
            facts.Timing.Worker ?? None, ClientRequestId.Read(context.Request) ?? None, client, source);
    }

    private (string Client, string Source) GetDetails(HttpContext context, RequestLogData facts, bool hasFailed)
    {
        var selection = options.Value.RequestDetails;
        if (selection == RequestSelection.None) return (None, None);
        if (selection == RequestSelection.Failures && !hasFailed) return (None, None);
        var address = context.Connection.RemoteIpAddress;
        if (address is { IsIPv4MappedToIPv6: true }) address = address.MapToIPv4();
        return (address?.ToString() ?? None, LoggedSource.Format(facts.Source ?? None));
    }

    private LogRateLimit GetLimit(string? failureReason, int status)
    {
        if (failureReason is null) return _successes;
        return status < StatusCodes.Status500InternalServerError ? _clientErrors : _serverErrors;
    }

    /// <returns>The failure reason, or null if the request succeeded.</returns>
    private static string? GetFailureReason(HttpContext context, RequestLogData facts)
    {
        var problem = context.Features.Get<Problem>();
        if (context.RequestAborted.IsCancellationRequested || problem is { IsClientDisconnected: true })
            return "unheard";
        if (problem is not null) return problem.Kind.Code;
        if (facts.UsesFallback) return "fallback";
        if (facts.IsPartial) return "partial-image";
        return context.Response.StatusCode < StatusCodes.Status400BadRequest ? null : "refused";
    }

    // Sampling uses the random suffix of the ID, so every process makes the same decision for the same ID.
    private bool IsSampled(string id) =>
        options.Value.SuccessShare >= 1
        || uint.Parse(id.AsSpan(id.Length - 8), NumberStyles.HexNumber, CultureInfo.InvariantCulture)
            < options.Value.SuccessShare * uint.MaxValue;

    // Logs the route pattern instead of the path, because a path may contain secrets.
    private static string GetRoutePattern(HttpContext context) =>
        (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText ?? None;

    private static double Milliseconds(TimeSpan time) => Math.Round(time.TotalMilliseconds, 1);

    // Monitoring systems poll these paths constantly, so they are not logged.
    private static bool IsLogged(PathString path) =>
        !path.StartsWithSegments("/health") && !path.StartsWithSegments(TelemetryComposition.MetricsPath)
        && !path.StartsWithSegments(ServiceDefinition.Path);

    // The source is last, because it is the only field that can contain spaces and punctuation from a client.
    [LoggerMessage(3090, LogLevel.Information,
        "Request {Job} from tenant {Tenant}: {Method} {Route} {Status} {Reason}; {BytesIn} bytes in, {BytesOut} bytes "
        + "out; {TotalMs} ms total, {QueuedMs} ms queued, {ConvertedMs} ms converting; worker {Worker}, request ID "
        + "{ClientRequestId}, client {ClientAddress}, source {Source}")]
    private partial void LogRequest(
        string job, string tenant, string method, string route, int status, string reason, long bytesIn, long bytesOut,
        double totalMs, double queuedMs, double convertedMs, string worker, string clientRequestId,
        string clientAddress, string source);

    [LoggerMessage(3091, LogLevel.Warning,
        "{Count} requests were not logged because the rate exceeded Telemetry:LinesPerSecondMax.")]
    private partial void LogUntold(long count);
}
