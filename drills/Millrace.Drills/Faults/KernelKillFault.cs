using Millrace.Engines;

namespace Millrace.Drills.Faults;

/// <summary>Kills all kernels of a worker with SIGKILL, every three seconds.</summary>
internal sealed class KernelKillFault(Target worker) : PeriodicFault
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);
    private int _killed;

    public override string Name => $"kill the kernels of {worker.Name}";

    public override Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_killed > 0 ? $"{_killed} kernels were killed" : null);

    protected override Task RunCycleAsync()
    {
        _killed += ProcessTree.Children(worker.ProcessId()).Count(id => Signals.TrySend(id, Signals.Kill));
        return Task.Delay(Interval, TimeProvider.System);
    }
}
