using Millrace.Simulation.Bugs;
using Millrace.Simulation.Regions;
using Millrace.Simulation.Usage;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation;

/// <summary>Runs a seed in every scenario, until one fails.</summary>
internal static class SeedRun
{
    private const ulong FnvPrime = 1099511628211;

    // Each scenario, with the first of the consecutive planted bugs that affect it.
    private static readonly (PlantedBug FirstBug, Func<int, PlantedBug, SimTrace?, SeedResult> Run)[] Scenarios =
    [
        (PlantedBug.RetryForgotten, Scenario.Run),
        (PlantedBug.CutNotWritten, UsageScenario.RunOneRegion),
        (PlantedBug.EdgesCountedGlobally, FeedScenario.Run),
        (PlantedBug.RegionForgotten, UsageScenario.RunSeveralRegions),
    ];

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant. If there is one, only the affected scenario runs.</param>
    /// <param name="isTraced">Whether to record a trace.</param>
    public static SeedResult Run(int seed, PlantedBug bug = PlantedBug.None, bool isTraced = false)
    {
        var trace = isTraced ? new SimTrace() : null;
        if (bug != PlantedBug.None) return Scenarios.Last(scenario => scenario.FirstBug <= bug).Run(seed, bug, trace);
        var result = Scenarios[0].Run(seed, bug, trace);
        for (var next = 1; next < Scenarios.Length && result.Broken is null; next++)
            result = Combine(result, Scenarios[next].Run(seed, bug, trace));
        return result;
    }

    private static SeedResult Combine(SeedResult earlier, SeedResult later) => later with
    {
        Events = earlier.Events + later.Events,
        Print = (earlier.Print * FnvPrime) ^ later.Print,
        Words = earlier.Words.Concat(later.Words).Where(word => word.Value > 0).ToDictionary(),
    };
}
