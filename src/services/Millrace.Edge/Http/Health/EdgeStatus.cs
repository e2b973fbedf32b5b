using Millrace.Core.Availability;
using Millrace.Core.Identity;
using Millrace.Core.Membership;
using Millrace.Identity.Following;
using Millrace.Imaging.Formats;
using Millrace.Imaging.KernelProtocol;

namespace Millrace.Edge.Http.Health;

/// <summary>
/// Adds the edge's current status to <c>/v1/service</c>. The endpoint is public, so the status reveals nothing about
/// tenants, not even their number.
/// </summary>
internal sealed class EdgeStatus(
    IdentityCache? known = null, WorkerStoreCheck? workerStores = null, IWorkerBuilds? workers = null)
{
    public ServiceInfo AddTo(ServiceInfo info) => info with
    {
        Identity = known is null ? null : Describe(known),
        Formats = workers is { Builds: { Count: > 0 } builds }
            ? new(
                KernelBuild.GetInputFormats(builds).Select(ImageFormats.Name),
                KernelBuild.GetOutputFormats(builds).Select(ImageFormats.Name))
            : null,
        WorkerStores = workerStores is null ? null : Name(workerStores()),
    };

    private static IdentityCopyInfo Describe(IdentityCache known) =>
        new(Name(known.Freshness), known.Table?.AppliedRevision ?? 0)
        {
            AgeSeconds = known.Age is { } age ? Math.Round(age.TotalSeconds, 3) : null,
            MaxStalenessSeconds = known.MaxStaleness?.TotalSeconds,
        };

    private static string Name(WorkerStores stores) => stores switch
    {
        WorkerStores.None => "none",
        WorkerStores.Unverified => "unverified",
        WorkerStores.Same => "same",
        _ => "differs",
    };

    private static string Name(IdentityFreshness freshness) => freshness switch
    {
        IdentityFreshness.Unknown => "unknown",
        IdentityFreshness.TooOld => "too-old",
        IdentityFreshness.Late => "late",
        IdentityFreshness.Fresh => "fresh",
        _ => throw new ArgumentOutOfRangeException(nameof(freshness), freshness, "Unknown freshness value."),
    };
}
