using Millrace.Drills.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>Blocks every write and flush of a process, without an error, until the fault is healed.</summary>
internal sealed class HungDiskFault(Target target, HostDisk disk) : IFault
{
    private Task<bool>? _write;

    public string Name => $"the disk of {target.Name} hangs";

    public async Task InjectAsync(CancellationToken cancellationToken)
    {
        await disk.FreezeAsync();
        _write = disk.IsWritableAsync();
    }

    public Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_write is { IsCompleted: false } ? "a test write is still blocked" : null);

    public async Task HealAsync(CancellationToken cancellationToken)
    {
        await disk.ThawAsync();
        if (_write is not null) await _write;
    }
}
