using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Options;
using Millrace.Core.Identity;
using Millrace.Edge.Http.Problems;
using Millrace.Identity.Following;
using Millrace.Web.Health;

namespace Millrace.Edge.Http.Health;

/// <summary>Checks whether the edge is ready to receive traffic.</summary>
internal sealed class EdgeReadiness(
    ConversionProgress progress, ReadinessProbe trial, Draining draining, IEnumerable<IReadinessCheck> parts,
    IOptions<HealthOptions> options, IdentityCache? known = null, CredentialRetirement? retirement = null)
{
    // Returned after the process has received the shutdown signal.
    private static readonly Problem Stopping = Problem.Create(ProblemKinds.Stopping) with
    {
        RetryAfter = TimeSpan.FromSeconds(1),
        ClosesConnection = true,
    };

    /// <summary>
    /// Returns 200 if identity data is available, all dependencies are ready and conversions succeed. Otherwise,
    /// returns 503 with the reason. With <c>scope=local</c>, shared dependencies and conversions are not checked.
    /// </summary>
    public async Task HandleAsync(HttpContext context) => await HealthEndpoints.WriteReadinessAsync(
        context, await FindProblemAsync(HealthEndpoints.IsLocalScope(context.Request), context.RequestAborted));

    private async Task<Problem?> FindProblemAsync(bool isLocal, CancellationToken cancellationToken)
    {
        if (draining.IsDraining) return Stopping;
        if (FindIdentityProblem(isLocal) is { } identity) return identity;
        var reasons = parts.Where(part => !(isLocal && part.IsShared)).Select(part => part.NotReadyReason);
        if (reasons.FirstOrDefault(reason => reason is not null) is { } missing)
            return Problem.Create(ProblemKinds.PartNotReady, missing);
        if (isLocal) return null;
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

    private Problem? FindIdentityProblem(bool isLocal)
    {
        // When API keys are disabled, there is no identity data to check.
        if (known?.Freshness < IdentityFreshness.Late) return Problem.Create(ProblemKinds.IdentityUnavailable);

        // A retirement can affect all edges of a region at once, and they still serve image URLs.
        if (!isLocal && retirement is { IsRetired: true })
            return Problem.Create(ProblemKinds.IdentityUnavailable, CredentialRetirement.Reason);
        return null;
    }
}
