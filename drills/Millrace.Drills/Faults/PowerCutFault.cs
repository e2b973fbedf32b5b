using Millrace.Drills.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>
/// Simulates a simultaneous power loss on several hosts: their processes are killed and unflushed data is lost. Healing
/// remounts the disks and restarts the processes.
/// </summary>
internal sealed class PowerCutFault(params IReadOnlyList<(Target Target, HostDisk Disk)> hosts) : IFault
{
    private string Names => string.Join(", ", hosts.Select(host => host.Target.Name));

    public string Name => $"cut the power of {Names}";

    public Task InjectAsync(CancellationToken cancellationToken)
    {
        foreach (var (_, disk) in hosts) disk.CutPower();
        return Task.WhenAll(hosts.Select(host => host.Target.KillAsync()));
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        foreach (var (target, disk) in hosts)
        {
            if (target.IsRunning || await disk.IsWritableAsync()) return null;
        }
        return $"{Names} exited and lost all unflushed data";
    }

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        foreach (var (_, disk) in hosts) await disk.RemountAsync();
        await Task.WhenAll(hosts.Select(host => host.Target.StartAsync(cancellationToken)));
    }
}
