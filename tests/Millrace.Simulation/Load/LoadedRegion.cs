using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Processes;
using Millrace.Simulation.Usage;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Load;

/// <summary>A region with the product's default settings, steady traffic and no random faults.</summary>
internal sealed class LoadedRegion : IDisposable
{
    private static readonly TimeSpan StartupTime = TimeSpan.FromSeconds(5);

    // Longer than a request's deadline and the interval between raw usage segments together.
    private static readonly TimeSpan DrainTime = TimeSpan.FromMinutes(6);

    private readonly SynchronizationContext? _outside = SynchronizationContext.Current;
    private readonly SimUsageRows _ledger;

    /// <summary>Starts all processes, and waits until the edges have loaded the tenants.</summary>
    public LoadedRegion(int seed, RegionSetup setup, int tenants, PlantedBug bug = PlantedBug.None)
    {
        Region = new Region(new Timeline(seed), bug, setup);
        Region.Clear();
        Traffic = new LoadTraffic(Region, tenants);
        _ledger = new SimUsageRows(Line, Region.Faults, Region.Checker, bug) { RowsPerCall = 500 };
        foreach (var (number, edge) in Region.Edges.Index())
        {
            edge.Journal = new SimJournal($"edge-{number}", Region.Bucket, _ledger, Region.Network, Region, bug);
            edge.Start();
        }
        foreach (var worker in Region.Workers) worker.Start();
        RunFor(StartupTime);
    }

    /// <summary>The product's default settings, with conversions of 100 ms on average.</summary>
    public static RegionSetup Defaults { get; } = new()
    {
        ConversionMs = (50, 150),
        SlowWorkerShare = 0,
        PageEntries = 1_000,
        Identity = new(),
        Admission = new(),
    };

    public Region Region { get; }

    public LoadTraffic Traffic { get; }

    public Timeline Line => Region.Line;

    public void RunFor(TimeSpan duration)
    {
        var end = Line.Now + duration;
        while (Line.Step(end))
        {
            // Each call to Step runs one event.
        }
    }

    /// <summary>Runs until all requests have ended and all usage is shipped.</summary>
    public void Drain() => RunFor(DrainTime);

    /// <summary>Returns the first violation after <see cref="Drain"/>, including inexact usage, or null.</summary>
    public Violation? Check()
    {
        if (Line.HasCrossThreadCall) Report("thread", "code escaped from its context to the thread pool");
        if (Region.Edges.Sum(edge => edge.Current!.Parts.Dispatcher.Count) is > 0 and var open)
            Report("end", $"{open} conversions are still open");
        CheckLedger();
        var records = Region.Bucket.List("", null).Select(head => head.Key)
            .Where(key => key.ToString().EndsWith(".parquet", StringComparison.Ordinal))
            .SelectMany(key => SimSegmentSerializer.Read(Region.Bucket.Read(key)!))
            .DistinctBy(line => line.Name).Count();
        if (Traffic.Received.Values.Sum() is var received && records != received)
            Report("usage", $"the object store has {records} records for {received} conversions");
        return Region.Checker.First;
    }

    public void Dispose()
    {
        Region.Dispose();
        SynchronizationContext.SetSynchronizationContext(_outside);
    }

    private void CheckLedger()
    {
        var sums = _ledger.Sums.ToLookup(sum => sum.Tenant);
        foreach (var tenant in Traffic.Received.Keys.Union(sums.Select(group => group.Key)))
        {
            var received = Traffic.Received.GetValueOrDefault(tenant);
            var metered = (sums[tenant].Sum(sum => sum.Billable), sums[tenant].Sum(sum => sum.BytesIn));
            if (metered != (received, received * EdgeProcess.UploadBytes))
                Report("usage", $"{tenant} received {received} conversions, but the ledger has {metered}");
        }
    }

    private void Report(string invariant, string what) => Region.Checker.ReportViolation(invariant, what);
}
