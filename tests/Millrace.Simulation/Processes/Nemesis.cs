using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Processes;

/// <summary>Injects random faults into the region.</summary>
internal sealed class Nemesis(Region region, Traffic traffic)
{
    private readonly Timeline _line = region.Line;

    /// <summary>Injects one randomly chosen fault.</summary>
    public void InjectFault()
    {
        Action[] faults =
        [
            () => Worker?.Process.Kill("killed"),
            () => Busiest?.Process.Kill("killed while busy"),
            () => Edge?.Process.Kill("killed"),
            () => region.Broker.RemoveLeader(_line.Chance.Next(region.Setup.Cells), _line.Between(200, 4000)),
            () => Partition(Worker, Edge),
            () => Worker?.Queue.BreakAll("the connection is reset"),
            () => StartOutage("the ledger is", away => region.PoisonLog.IsDown = away),
            () => StartOutage("the store is", away => region.Bucket.IsDown = away),
            () => StartOutage("management is", away => region.Management.IsDown = away),
            PruneFeedHistory,
        ];
        faults[_line.Chance.Next(faults.Length)]();
    }

    private WorkerProcess? Worker => region.Workers[_line.Chance.Next(region.Workers.Count)].Current;

    private WorkerProcess? Busiest =>
        region.Workers.Select(worker => worker.Current).OfType<WorkerProcess>().MaxBy(worker => worker.Health.InFlight);

    private EdgeProcess? Edge => region.Edges[_line.Chance.Next(region.Edges.Count)].Current;

    private void PruneFeedHistory()
    {
        region.Management.PruneHistory();
        traffic.ChangeKeys();
    }

    private void Partition(WorkerProcess? one, EdgeProcess? other)
    {
        if (one is null || other is null) return;
        one.Process.Log($"is partitioned from {other.Process.Name}");
        region.PartitionedWorkers.Add(one.Process.Name);
        region.Faults.Partition(one.Process.Name, other.Process.Name, _line.Between(500, 6000));
    }

    private void StartOutage(string what, Action<bool> set)
    {
        var time = _line.Between(300, 6000);
        _line.Trace?.Write(_line.Now, "NEMESIS", $"{what} down for {time.TotalSeconds:0.0} s");
        set(true);
        _line.After(time, null, () => set(false));
    }
}
