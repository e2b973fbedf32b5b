using System.Globalization;
using Millrace.Drills.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>Fills a process's disk. Healing frees the space, and restarts the process if it has exited.</summary>
internal sealed class FullDiskFault(Target target, HostDisk disk) : IFault
{
    // The process may delete its own files when the disk fills up. The disk still counts as full below this amount,
    // which is too small for a journal or log.
    private const long FreeBytesMax = 8 << 20;

    public string Name => $"the disk of {target.Name} is full";

    public Task InjectAsync(CancellationToken cancellationToken) => disk.FillAsync();

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        var free = disk.Free;
        var state = target.IsRunning ? "the process is running" : "the process exited";
        return Task.FromResult(
            free > FreeBytesMax
                ? null
                : string.Create(CultureInfo.InvariantCulture, $"{free} bytes are free; {state}"));
    }

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        disk.Empty();
        if (!target.IsRunning) await target.StartAsync(cancellationToken);
    }
}
