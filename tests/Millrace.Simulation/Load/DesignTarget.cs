using Millrace.Plan;
using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.Processes;
using static System.FormattableString;

namespace Millrace.Simulation.Load;

/// <summary>
/// Runs the region that <c>millrace capacity</c> plans for a load. The defaults are the design target.
/// </summary>
internal sealed record DesignTarget(int PerSecond = 10_000, int Tenants = 100_000, int Seconds = 60)
{
    private const double SuccessMin = 0.999;
    private const int PoisonCopies = 30;
    private const int QueueNodes = 3;
    private const int Seed = 1;
    private static readonly TimeSpan ElectionTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(3);

    /// <summary>The planner's region for workers with 32 cores.</summary>
    public RegionSetup Setup
    {
        get
        {
            var figures = new PlanFigures { Rps = PerSecond, KernelMs = 100, Cores = 32, Gbit = 25, JobsPercent = 0 };
            var plan = CapacityPlan.Compute(figures);
            return LoadedRegion.Defaults with
            {
                Workers = plan.Parts.Single(part => part.Name == "workers").Servers,
                Kernels = (int)new Workload(figures).Kernels.Capacity,
                Cells = plan.Cells,
            };
        }
    }

    private TimeSpan Duration => TimeSpan.FromSeconds(Seconds);

    /// <summary>
    /// Sends a poison image, kills an edge for the rest of the run, and then kills the node that leads a third of the
    /// queue's cells.
    /// </summary>
    public DesignTargetResult RunWithFaults(PlantedBug bug = PlantedBug.None)
    {
        using var loaded = Start(bug);
        var (region, copies) = (loaded.Region, new LoadTally());
        var poison = region.Images.Add(SimImageKind.Crashes);
        var tally = loaded.Traffic.Start(PerSecond, Duration);
        loaded.RunFor(Duration / 6);
        for (var copy = 0; copy < PoisonCopies; copy++) loaded.Traffic.Send(poison, copies);
        loaded.RunFor(Duration / 6);
        region.Edges[0].Downtime = Duration;
        region.Edges[0].Current!.Process.Kill("killed");
        loaded.RunFor(Duration / 3);
        KillQueueNode(region);
        loaded.Drain();

        if (tally.Converted < SuccessMin * (tally.Sent - tally.LostWithEdge))
            region.Checker.ReportViolation("service", $"{tally.Failed} of {tally.Sent} requests failed");
        if (poison.Attempts > Region.EdgeCount + 1)
            region.Checker.ReportViolation("poison", $"the image crashed {poison.Attempts} kernels");
        return new(tally, copies, poison.Attempts, loaded.Traffic.Received.Count, loaded.Check());
    }

    /// <summary>
    /// Measures the real cost per request of a run without faults, up to the shipping of its usage. The cost includes
    /// the simulator's own work, and the CPU time includes any other work of this process.
    /// </summary>
    public RequestCost MeasureCost()
    {
        using var loaded = Start(PlantedBug.None);
        GC.Collect();
        var (cpu, bytes) = (Environment.CpuUsage.TotalTime, GC.GetAllocatedBytesForCurrentThread());
        var events = loaded.Line.Events;
        var tally = loaded.Traffic.Start(PerSecond, Duration);
        loaded.RunFor(Duration);

        // Stops the pings, whose cost during the idle minutes would depend on the number of workers.
        loaded.Region.Faults.Settle();
        loaded.Drain();
        return new(
            (Environment.CpuUsage.TotalTime - cpu).TotalMicroseconds / tally.Converted,
            (double)(GC.GetAllocatedBytesForCurrentThread() - bytes) / tally.Converted,
            (double)(loaded.Line.Events - events) / tally.Converted);
    }

    public override string ToString() => Invariant(
        $"{PerSecond} requests/s for {Seconds} s, {Tenants} tenants, {Region.EdgeCount} edges, ")
        + Invariant($"{Setup.Workers} workers with {Setup.Kernels} kernels, {Setup.Cells} cells");

    // The workers connect to the edges during the warm-up.
    private LoadedRegion Start(PlantedBug bug)
    {
        var loaded = new LoadedRegion(Seed, Setup, Tenants, bug);
        loaded.Traffic.Start(PerSecond / 10.0, WarmUpTime);
        loaded.RunFor(WarmUpTime);
        return loaded;
    }

    // The workers that were connected to the node lose their leases in the other cells too.
    private static void KillQueueNode(Region region)
    {
        for (var cell = 0; cell < region.Setup.Cells; cell += QueueNodes)
            region.Broker.RemoveLeader(cell, ElectionTime);
        for (var worker = 0; worker < region.Setup.Workers; worker += QueueNodes)
            region.Workers[worker].Current!.Queue.BreakAll("the node was killed");
    }
}

/// <param name="Requests">The requests with harmless images.</param>
/// <param name="Poison">The requests with the poison image.</param>
/// <param name="Crashes">The number of kernels that the poison image crashed.</param>
/// <param name="ActiveTenants">The number of tenants that received a conversion.</param>
/// <param name="Broken">The first violation, or null if there is none.</param>
internal sealed record DesignTargetResult(
    LoadTally Requests, LoadTally Poison, int Crashes, int ActiveTenants, Violation? Broken);

/// <summary>The real cost of one simulated request.</summary>
internal readonly record struct RequestCost(double CpuMicroseconds, double AllocatedBytes, double Events)
{
    private const double Tolerance = 1.1;

    /// <summary>Compares the counts, which do not depend on the machine.</summary>
    public bool HasGrownFrom(RequestCost other) =>
        AllocatedBytes > other.AllocatedBytes * Tolerance || Events > other.Events * Tolerance;
}
