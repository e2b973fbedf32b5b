using Millrace.Engines;

namespace Millrace.Drills.Faults;

/// <summary>
/// Limits a worker and its kernels to less memory than they already use. Whenever they exceed the limit, the process
/// that Linux's OOM killer would select gets SIGKILL. Healing restarts the worker if it was killed.
/// </summary>
internal sealed class MemoryCapFault(Target target) : PeriodicFault
{
    private const int LimitPercent = 90;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    private long? _limitBytes;
    private int _killed;

    public override string Name => $"{target.Name} is limited to {LimitPercent} % of its memory";

    public override Task<string?> GetEvidenceAsync(CancellationToken cancellationToken)
    {
        var state = target.IsRunning ? "but not the worker" : "including the worker";
        return Task.FromResult(_killed > 0 ? $"{_killed} processes were killed, {state}" : null);
    }

    public override async Task HealAsync(CancellationToken cancellationToken)
    {
        await base.HealAsync(cancellationToken);
        if (!target.IsRunning) await target.StartAsync(cancellationToken);
    }

    protected override Task RunCycleAsync()
    {
        var ids = ProcessTree.SelfAndDescendants(target.ProcessId()).ToList();
        var usedBytes = ids.Sum(ProcessTree.GetResidentBytes);
        _limitBytes ??= usedBytes * LimitPercent / 100;
        if (usedBytes > _limitBytes && Signals.TrySend(ids.MaxBy(ProcessTree.GetOomScore), Signals.Kill)) _killed++;
        return Task.Delay(PollInterval, TimeProvider.System);
    }
}
