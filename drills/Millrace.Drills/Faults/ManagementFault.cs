using Millrace.Harness.Running;

namespace Millrace.Drills.Faults;

/// <summary>Kills management and its database with SIGKILL. Healing restarts both.</summary>
internal sealed class ManagementFault(RegionManagement management) : IFault
{
    public string Name => "kill postgres and management";

    public Task InjectAsync(CancellationToken cancellationToken) => management.KillAsync();

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(management.Replicas.Any(replica => replica.IsRunning) ? null : "all exited");

    public Task HealAsync(CancellationToken cancellationToken) => management.RestartAsync(cancellationToken);
}
