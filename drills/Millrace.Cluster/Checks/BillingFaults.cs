using Millrace.Region.Running;

namespace Millrace.Cluster.Checks;

/// <summary>
/// Injects faults while usage is generated. Edges (including their usage shippers) and workers are killed repeatedly,
/// and the usage ledger is killed and paused.
/// </summary>
internal sealed class BillingFaults(CheckContext context)
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan OutageTime = TimeSpan.FromSeconds(4);

    private int _edges;
    private int _workers;
    private int _kills;
    private int _pauses;

    /// <summary>Whether every kind of fault has been injected.</summary>
    public bool IsEnough => _edges >= context.Region.Edges.Count && _workers > 0 && _kills > 0 && _pauses > 0;

    /// <summary>A description of the injected faults.</summary>
    public string Description =>
        $"{_edges} edges and {_workers} workers killed; ledger killed {_kills} times and paused "
        + $"{_pauses} times";

    /// <summary>Injects faults until the load ends, and leaves all processes running.</summary>
    /// <param name="done">When this task completes, the method returns after the current fault.</param>
    public async Task RunAsync(Task done, CancellationToken cancellationToken)
    {
        Func<CancellationToken, Task>[] harms =
            [KillEdgeAsync, PauseLedgerAsync, KillEdgeAsync, KillLedgerAsync, KillEdgeAsync, KillWorkerAsync];
        for (var turn = 0; !done.IsCompleted; turn++)
        {
            await harms[turn % harms.Length](cancellationToken);
            await Task.Delay(Pause, context.Time, cancellationToken);
        }
    }

    private async Task KillEdgeAsync(CancellationToken cancellationToken)
    {
        await KillAsync(context.Region.Edges[_edges % context.Region.Edges.Count], cancellationToken);
        _edges++;
    }

    private async Task KillWorkerAsync(CancellationToken cancellationToken)
    {
        await KillAsync(context.Region.Workers[_workers % context.Region.Workers.Count], cancellationToken);
        _workers++;
    }

    private async Task KillAsync(RoleProcess role, CancellationToken cancellationToken)
    {
        await role.KillAsync();
        await context.Region.RestartAsync(role, cancellationToken);
    }

    private async Task KillLedgerAsync(CancellationToken cancellationToken)
    {
        await context.Region.Ledger!.Server.KillAsync();
        await Task.Delay(OutageTime, context.Time, cancellationToken);
        await context.Region.Ledger.Server.StartAsync();
        _kills++;
    }

    private async Task PauseLedgerAsync(CancellationToken cancellationToken)
    {
        context.Region.Ledger!.Server.Pause();
        await Task.Delay(OutageTime, context.Time, cancellationToken);
        context.Region.Ledger.Server.Resume();
        _pauses++;
    }
}
