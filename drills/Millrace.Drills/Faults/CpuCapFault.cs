using System.Globalization;
using Millrace.Engines;

namespace Millrace.Drills.Faults;

/// <summary>
/// Lets a process and its children run for only a fraction of every 100 ms, by stopping and continuing them.
/// </summary>
internal sealed class CpuCapFault(Target target, double share) : PeriodicFault
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);
    private int _stops;

    public override string Name =>
        string.Create(CultureInfo.InvariantCulture, $"{target.Name} runs for {share * 100:0}% of the time");

    public override Task<string?> GetEvidenceAsync(CancellationToken cancellationToken) =>
        Task.FromResult(_stops > 0 ? $"stopped {_stops} times" : null);

    protected override async Task RunCycleAsync()
    {
        var ids = ProcessTree.SelfAndDescendants(target.ProcessId()).ToList();
        foreach (var id in ids) Signals.TrySend(id, Signals.Stop);
        await Task.Delay(Period * (1 - share), TimeProvider.System);
        if (ProcessTree.IsStopped(ids[0])) _stops++;
        foreach (var id in ids) Signals.TrySend(id, Signals.Continue);
        await Task.Delay(Period * share, TimeProvider.System);
    }
}
