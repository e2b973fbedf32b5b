using Millrace.Core.Membership;
using Millrace.Edge.Http.Health;

namespace Millrace.Hosting.Roles;

/// <summary>Stops a rollout at the first process that the region rejects.</summary>
internal sealed class AcceptanceReadiness(ProcessAcceptance acceptance) : IReadinessCheck
{
    public string? NotReadyReason => acceptance.NotReadyReason;

    public static void Add(IServiceCollection services) =>
        services.AddSingleton<ProcessAcceptance>().AddSingleton<IReadinessCheck, AcceptanceReadiness>();
}
