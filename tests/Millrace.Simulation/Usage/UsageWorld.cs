using Millrace.Simulation.Bugs;
using Millrace.Simulation.Checkers;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation.Usage;

/// <summary>
/// The regions and the billing processes of one installation, on a timeline that spans hours. Billing runs in the first
/// region and stores the seal log there.
/// </summary>
internal sealed class UsageWorld : IDisposable
{
    /// <summary>The start of virtual time.</summary>
    public static readonly DateTimeOffset Begin = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private const int SealerCount = 2;
    private const double CrashProbabilityMax = 0.06;
    private static readonly string[] Names = ["eu", "us", "ap"];

    /// <param name="hasRegions">Whether there are several regions, or only one that has no record.</param>
    public UsageWorld(Timeline line, PlantedBug bug, bool hasRegions)
    {
        (Line, Bug, HasRegions) = (line, bug, hasRegions);
        Checker = new InvariantChecker(line);
        Faults = new FaultModel(line, CrashProbabilityMax) { IsCutOff = IsCutOff };
        Network = new SimNetwork(line, Faults);
        Regions = hasRegions
            ? [.. Names.Take(line.Hits(0.3) ? 3 : 2).Select(name => new UsageRegion(this, name, recorders: 1))]
            : [new UsageRegion(this, "local", recorders: 2)];
        Recorders = [.. Regions.SelectMany(region => region.Recorders)];
        Seals = new SealChecker(Checker, Regions[0].Bucket);
        Sealers = [.. Enumerable.Range(0, SealerCount).Select(number => new SealerHost(Regions[0], number))];
    }

    public Timeline Line { get; }

    public PlantedBug Bug { get; }

    public bool HasRegions { get; }

    public InvariantChecker Checker { get; }

    public FaultModel Faults { get; }

    public SimNetwork Network { get; }

    public SealChecker Seals { get; }

    public IReadOnlyList<UsageRegion> Regions { get; }

    public IReadOnlyList<RecorderHost> Recorders { get; }

    public IReadOnlyList<SealerHost> Sealers { get; }

    /// <summary>The region that the operator has decided to declare lost, or null if there is none.</summary>
    public UsageRegion? Abandoned { get; private set; }

    /// <summary>Returns the prefix that billing gives to a region's recorder names and job IDs.</summary>
    public string GetNamePrefix(UsageRegion region) => region == Regions[0] ? "" : region.Name + "/";

    /// <summary>Stops fault injection, ends all outages and abandons a region that was destroyed.</summary>
    public void Clear()
    {
        Faults.Clear();
        foreach (var region in Regions) region.Clear();
        Abandoned = Regions.SingleOrDefault(region => region.IsLost);
        if (Abandoned is not null) Seals.DeclareLost(GetNamePrefix(Abandoned));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var region in Regions) region.Dispose();
    }

    private bool IsCutOff(SimProcess caller, SimProcess callee) => HasRegions && Regions.Any(region =>
        (region.IsLost || (region.IsCutOff && !caller.Name.StartsWith(region.Name, StringComparison.Ordinal)))
        && (callee == region.Bucket.Process || callee == region.Ledger.Process));
}
