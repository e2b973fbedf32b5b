using Millrace.Drills.Hosts;

namespace Millrace.Drills.Faults;

/// <summary>Delays the writes to a host's private disk, by freezing it and thawing it only briefly.</summary>
internal sealed class SlowDiskFault(Target target, HostDisk disk) : PeriodicFault
{
    private const int DelayMilliseconds = 300;
    private Task _write = Task.CompletedTask;
    private int _delays;

    public override string Name => $"the disk of {target.Name} delays writes by up to {DelayMilliseconds} ms";

    public override Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_delays > 0 ? $"test writes were delayed {_delays} times" : null);

    public override async Task HealAsync(CancellationToken cancellationToken)
    {
        await base.HealAsync(cancellationToken);
        await _write;
    }

    protected override async Task RunCycleAsync()
    {
        await disk.FreezeAsync();
        if (_write.IsCompleted) _write = disk.IsWritableAsync();
        await Task.Delay(TimeSpan.FromMilliseconds(DelayMilliseconds), TimeProvider.System);
        if (!_write.IsCompleted) _delays++;
        await disk.ThawAsync();
    }
}
