using Millrace.Drills.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>
/// Makes every write and flush of a running process fail with an I/O error. Healing kills the process, remounts the
/// disk and restarts the process, as an operator would.
/// </summary>
internal sealed class FailingDiskFault(Target target, HostDisk disk) : IFault
{
    public string Name => $"the disk of {target.Name} fails";

    public Task InjectAsync(CancellationToken cancellationToken)
    {
        disk.CutPower();
        return Task.CompletedTask;
    }

    public async Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        if (await disk.IsWritableAsync()) return null;
        return "writes fail with an I/O error; " + (target.IsRunning ? "the process is running" : "the process exited");
    }

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        if (target.IsRunning) await target.KillAsync();
        await disk.RemountAsync();
        await target.StartAsync(cancellationToken);
    }
}
