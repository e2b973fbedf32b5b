using Millrace.Engines.Seaweed;
using Millrace.Harness.Running;
using Millrace.Harness.Watch;

namespace Millrace.Drills.FullRate;

/// <summary>Injects one fault at a time. Each lasts a tenth of the run, and the last one stays.</summary>
internal sealed class RateFaults(
    RatePlan plan, RunningRegion region, SeaweedServer store, RateLoad load, TimeProvider time)
{
    /// <summary>The part of the run before the first fault.</summary>
    public const double QuietShare = 0.15;

    /// <summary>The part of the run for which a fault lasts.</summary>
    public const double FaultShare = 0.1;

    private const double PeriodShare = 0.16;

    private static readonly TimeSpan StorePause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan StoreTurn = TimeSpan.FromMilliseconds(50);

    private TimeSpan Length => plan.Duration * FaultShare;

    public async Task RunAsync(RateTimeline timeline, CancellationToken cancellationToken)
    {
        (string Name, Func<CancellationToken, Task> Run)[] faults =
        [
            ("Management stops", StopManagementAsync), ("The bucket is slow", SlowStoreAsync),
            ("The ledger is down", StopLedgerAsync), ("A broker is killed", KillLeaderAsync),
            ("An edge is killed", KillEdgeAsync),
        ];
        var start = time.GetTimestamp();
        foreach (var (index, (name, run)) in faults.Index())
        {
            var wait = (plan.Duration * (QuietShare + (index * PeriodShare))) - time.GetElapsedTime(start);
            if (wait > TimeSpan.Zero) await Task.Delay(wait, time, cancellationToken);
            var from = time.GetElapsedTime(start).TotalSeconds;
            Console.Out.WriteLine($"{from,4:0} s: {name}");
            timeline.Faults.Add((name, from, index == faults.Length - 1 ? plan.Seconds : from + Length.TotalSeconds));
            await run(cancellationToken);
        }
    }

    private async Task StopManagementAsync(CancellationToken cancellationToken)
    {
        await region.Management!.Replicas[0].KillAsync();
        await Task.Delay(Length, time, cancellationToken);
        await region.Management.StartReplicasAsync(cancellationToken);
    }

    // Every request waits for the store's next turn.
    private async Task SlowStoreAsync(CancellationToken cancellationToken)
    {
        for (var start = time.GetTimestamp(); time.GetElapsedTime(start) < Length;)
        {
            store.Pause();
            await Task.Delay(StorePause, time, CancellationToken.None);
            store.Resume();
            await Task.Delay(StoreTurn, time, cancellationToken);
        }
    }

    private async Task StopLedgerAsync(CancellationToken cancellationToken)
    {
        await region.Ledger!.Server.KillAsync();
        await Task.Delay(Length, time, cancellationToken);
        await region.Ledger.Server.StartAsync(cancellationToken);
    }

    private async Task KillLeaderAsync(CancellationToken cancellationToken)
    {
        var leader = await Leaders.BusiestAsync(region.Brokers);
        await leader.KillAsync();
        await Task.Delay(Length, time, cancellationToken);
        try
        {
            await leader.StartAsync(cancellationToken);
        }
        catch (TimeoutException exception)
        {
            // The last fault is then too late for this rate to pass, but the warm region remains for the next.
            Console.Out.WriteLine($"starting the node again, because {exception.Message}");
            await leader.StartAsync(cancellationToken);
        }
    }

    // The load balancer notices at once.
    private Task KillEdgeAsync(CancellationToken cancellationToken)
    {
        load.Edges = [.. region.Edges.SkipLast(1)];
        return region.Edges[^1].KillAsync();
    }
}
