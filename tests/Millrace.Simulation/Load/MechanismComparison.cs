using Millrace.Simulation.Processes;

namespace Millrace.Simulation.Load;

/// <summary>
/// Measures what each mechanism for late tickets and slow workers adds to the others, by switching it off under faults.
/// </summary>
/// <remarks>
/// The simulated queue has neither prefetch nor replicas, so two mechanisms need real processes. To measure the return
/// of prefetched tickets, disable TicketReturner and stop the kernels of one worker. To measure a consumer's change of
/// node, set Queue:Rabbit:SilenceMax and ActiveSilenceMax to one hour, and run the drill disk-failing.
/// </remarks>
internal static class MechanismComparison
{
    private const int Tenants = 100;
    private const double PerSecond = 36;

    // Long enough for each edge to know the speed of every worker.
    private static readonly TimeSpan WarmUpTime = TimeSpan.FromSeconds(600 / PerSecond);
    private static readonly TimeSpan FaultTime = TimeSpan.FromSeconds(60);

    // A simulated worker's credit applies to each cell separately, so only one cell limits its leases exactly.
    private static readonly RegionSetup AllOn = LoadedRegion.Defaults with { Workers = 3, Kernels = 4, Cells = 1 };

    public static IReadOnlyList<(string Name, RegionSetup Setup)> Variants { get; } =
    [
        ("Nothing", AllOn),
        ("Hedge", AllOn with { Dispatch = new() { HedgeShare = 0 } }),
        ("Repeat", AllOn with { Dispatch = new() { RepeatShare = 0 } }),
        ("Reduced credit", AllOn with { ReportsSpeeds = false }),
        ("TurnPatience", AllOn with { Leases = new() { TurnPatience = TimeSpan.FromMinutes(1) } }),
        ("Deferral", AllOn with { Defers = false }),
    ];

    public static IReadOnlyList<(string Name, Action<Region, WorkerProcess> Inject)> Faults { get; } =
    [
        ("3 times slower", (_, worker) => worker.Kernels.Slowness = 3),
        ("10 times slower", (_, worker) => worker.Kernels.Slowness = 10),
        ("Paused for 15 s", (region, worker) => worker.Process.ResumesAt = region.Line.Now + TimeSpan.FromSeconds(15)),
        ("Slow link", (_, worker) => worker.Link.TransferTime = TimeSpan.FromSeconds(5)),
        ("10% packet loss", (region, _) => region.Faults.PacketLoss = 0.1),
        ("Stalled kernels", (_, worker) => worker.Kernels.StallsLeft = AllOn.Kernels),
        ("Invalid results", (_, worker) => worker.Link.CorruptsResults = true),
    ];

    /// <summary>Returns the outcomes of the requests that are sent after the fault has started.</summary>
    public static LoadTally Run(int seed, RegionSetup setup, Action<Region, WorkerProcess> inject)
    {
        using var loaded = new LoadedRegion(seed, setup, Tenants);
        loaded.Traffic.Start(PerSecond, WarmUpTime);
        loaded.RunFor(WarmUpTime);
        inject(loaded.Region, loaded.Region.Workers[0].Current!);
        var tally = loaded.Traffic.Start(PerSecond, FaultTime);
        loaded.Drain();
        return loaded.Check() is { } broken ? throw new InvalidOperationException(broken.ToString()) : tally;
    }
}
