using Millrace.Region.Running;

namespace Millrace.Drills.Faults;

/// <summary>Kills management and its database with SIGKILL. Healing restarts both.</summary>
internal sealed class ManagementFault(RegionManagement management) : IFault
{
    public string Name => "kill postgres, manage-1";

    public Task InjectAsync(CancellationToken cancellationToken) => management.KillAsync();

    public Task<string?> TraceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(management.Replicas.Any(replica => replica.Runs) ? null : "both exited");

    public Task HealAsync(CancellationToken cancellationToken) => management.RestartAsync(cancellationToken);
}
