using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;

namespace Millrace.Edge.Http.Health;

/// <summary>Answers whether this process lives and whether it should get traffic.</summary>
internal sealed class HealthEndpoints(
    ConversionProgress progress, ReadinessProbe trial, Draining draining, IEnumerable<IReadinessCheck> parts,
    IOptions<HealthOptions> options, KnownTenants? known = null)
{
    // From the signal to stop on.
    private static readonly Problem Stopping = Problem.Of(ProblemKinds.Stopping) with
    {
        RetryAfter = TimeSpan.FromSeconds(1),
        Closes = true,
    };

    /// <summary>200 as long as the process answers at all: what fails this should be restarted.</summary>
    public static Task LiveAsync(HttpContext context) => WriteOkAsync(context);

    /// <summary>
    /// 200 while callers are known, what this edge needs is there, and conversions work; otherwise 503 with the reason:
    /// what fails this should get no traffic.
    /// </summary>
    public async Task ReadyAsync(HttpContext context)
    {
        var problem = await FindProblemAsync(context.RequestAborted);
        await (problem is null ? WriteOkAsync(context) : ProblemWriter.WriteAsync(context, problem));
    }

    private async Task<Problem?> FindProblemAsync(CancellationToken cancellationToken)
    {
        if (draining.IsLeaving) return Stopping;
        // Without keys there is nobody to be known.
        if (known?.Freshness < IdentityFreshness.Late) return Problem.Of(ProblemKinds.IdentityUnavailable);
        if (parts.Select(part => part.Unready).FirstOrDefault(reason => reason is not null) is { } missing)
            return Problem.Of(ProblemKinds.PartNotReady, missing);
        var stalled = progress.Stalled();
        if (stalled > options.Value.StallTimeout)
        {
            return Problem.Of(ProblemKinds.NotProgressing, $"No conversion has ended for {stalled.TotalSeconds:0} s.");
        }
        if (progress.SucceededWithin(ReadinessProbe.Lifetime)) return null;
        var failure = await trial.RunAsync(cancellationToken);
        return failure is null ? null : Problem.Of(ProblemKinds.TrialFailed, failure);
    }

    private static Task WriteOkAsync(HttpContext context)
    {
        context.Response.ContentType = "text/plain";
        context.Response.Headers.CacheControl = "no-store";
        return context.Response.WriteAsync("ok\n", context.RequestAborted);
    }
}
