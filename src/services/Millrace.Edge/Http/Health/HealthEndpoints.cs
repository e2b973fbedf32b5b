using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;

namespace Millrace.Edge.Http.Health;

/// <summary>The liveness and readiness endpoints.</summary>
internal sealed class HealthEndpoints(
    ConversionProgress progress, ReadinessProbe trial, Draining draining, IEnumerable<IReadinessCheck> parts,
    IOptions<HealthOptions> options, IdentityCache? known = null)
{
    // Returned after the process has received the shutdown signal.
    private static readonly Problem Stopping = Problem.Create(ProblemKinds.Stopping) with
    {
        RetryAfter = TimeSpan.FromSeconds(1),
        ClosesConnection = true,
    };

    /// <summary>
    /// Returns 200 whenever the process can respond. A process that fails this check should be restarted.
    /// </summary>
    public static Task LiveAsync(HttpContext context) => WriteOkAsync(context);

    /// <summary>
    /// Returns 200 if identity data is available, all dependencies are ready and conversions succeed. Otherwise,
    /// returns 503 with the reason. An edge that fails this check should receive no traffic.
    /// </summary>
    public async Task ReadyAsync(HttpContext context)
    {
        var problem = await FindProblemAsync(context.RequestAborted);
        await (problem is null ? WriteOkAsync(context) : ProblemWriter.WriteAsync(context, problem));
    }

    private async Task<Problem?> FindProblemAsync(CancellationToken cancellationToken)
    {
        if (draining.IsDraining) return Stopping;
        // When API keys are disabled, there is no identity data to check.
        if (known?.Freshness < IdentityFreshness.Late) return Problem.Create(ProblemKinds.IdentityUnavailable);
        if (parts.Select(part => part.NotReadyReason).FirstOrDefault(reason => reason is not null) is { } missing)
            return Problem.Create(ProblemKinds.PartNotReady, missing);
        var stalled = progress.GetStallDuration();
        if (stalled > options.Value.StallTimeout)
        {
            return Problem.Create(
                ProblemKinds.NotProgressing, $"No conversion has finished in the last {stalled.TotalSeconds:0} s.");
        }
        if (progress.SucceededWithin(ReadinessProbe.Lifetime)) return null;
        var failure = await trial.RunAsync(cancellationToken);
        return failure is null ? null : Problem.Create(ProblemKinds.TrialFailed, failure);
    }

    private static Task WriteOkAsync(HttpContext context)
    {
        context.Response.ContentType = "text/plain";
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsync("ok\n", context.RequestAborted);
    }
}
