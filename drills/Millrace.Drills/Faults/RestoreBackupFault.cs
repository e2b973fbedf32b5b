using Millrace.Harness.Running;

namespace Millrace.Drills.Faults;

/// <summary>Stops management and restores its database from an older backup. Healing restarts management.</summary>
/// <param name="path">Path of the backup.</param>
internal sealed class RestoreBackupFault(RegionManagement management, string path) : IFault
{
    public string Name => "restore the management backup";

    public Task InjectAsync(CancellationToken cancellationToken) => management.RestoreAsync(path, cancellationToken);

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) => Task.FromResult(
        management.Replicas.Any(replica => replica.IsRunning) ? null : "the backup is restored and management is down");

    public Task HealAsync(CancellationToken cancellationToken) => management.StartReplicasAsync(cancellationToken);
}
