using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Millrace.Core.Identity;
using Millrace.Core.Plans;
using Millrace.Edge.Admission.State;
using Millrace.Edge.Http.Callers;

namespace Millrace.Edge.Admission;

/// <summary>
/// Rate-limiting middleware that runs after authentication. Every request from a tenant with limits counts against the
/// tenant's rate before the body is read, and every response reports the remaining quota as specified in
/// draft-ietf-httpapi-ratelimit-headers.
/// </summary>
internal sealed class RateGate(AdmissionGate gate, AdmissionMetrics metrics)
{
    // These routes have their own limit, so that an import cannot make the images of a tenant's website fail.
    private const string OriginalsPath = "/v1/originals";
    private const string SignedUploadsPath = "/v1/signed-uploads";

    // All tenants on a plan share one limits object, so the header value is formatted once per plan.
    private readonly ConditionalWeakTable<TenantLimits, string> _policies = [];

    /// <summary>Passes the request to the next middleware, or rejects it if the rate limit is exceeded.</summary>
    public Task HandleAsync(HttpContext context, RequestDelegate next)
    {
        var caller = context.Features.Get<AuthenticatedCaller>()?.Caller;
        return caller is not null && Check(context, caller.Value) is { } problem
            ? ProblemWriter.WriteAsync(context, problem)
            : next(context);
    }

    /// <summary>
    /// Counts the request and sets the rate limit headers. Returns an error if the limit is exceeded.
    /// </summary>
    public Problem? Check(HttpContext context, in Caller caller)
    {
        if (caller.Limits is not { } limits) return null;
        var path = context.Request.Path.Value!;
        var isForOriginals = path.StartsWith(OriginalsPath, StringComparison.OrdinalIgnoreCase)
            || path.StartsWith(SignedUploadsPath, StringComparison.OrdinalIgnoreCase);
        var step = gate.TakeToken(caller, isForOriginals ? OriginalsPath : "");
        SetHeaders(context.Response.Headers, limits, step);
        if (step.IsTaken) return null;
        var problem = PlanErrors.RateExceeded(limits, step.RetryAfter) with { ClosesConnection = HasBody(context) };
        metrics.Rejected(problem);
        return problem;
    }

    // The policy header reports the tenant's regional limit. The remaining count refers to this edge's quota only.
    private void SetHeaders(IHeaderDictionary headers, TenantLimits limits, RateStep step)
    {
        headers[RateHeaders.Policy] = _policies.GetValue(limits, static known => FormatPolicy(known.RequestsPerSecond));
        RateHeaders.SetRemaining(headers, step.Left, step.MoreIn);
    }

    // The header requires integers, so a rate of 0.5 per second is reported as one request per two seconds.
    private static string FormatPolicy(double perSecond)
    {
        var quota = Math.Max(1, Math.Min(Math.Floor(perSecond), long.MaxValue / 2));
        var window = perSecond >= 1 ? 1 : Math.Ceiling(Math.Min(1 / perSecond, int.MaxValue));
        return RateHeaders.FormatPolicy((long)quota, (long)window);
    }

    private static bool HasBody(HttpContext context) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? false;
}
