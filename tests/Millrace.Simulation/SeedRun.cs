using Millrace.Simulation.Bugs;
using Millrace.Simulation.Usage;
using Millrace.Simulation.VirtualTime;

namespace Millrace.Simulation;

/// <summary>Runs a seed in both the conversion scenario and the usage scenario.</summary>
internal static class SeedRun
{
    private const ulong FnvPrime = 1099511628211;

    /// <summary>Runs a seed.</summary>
    /// <param name="bug">The bug to plant. If there is one, only the affected scenario runs.</param>
    /// <param name="isTraced">Whether to record a trace.</param>
    public static SeedResult Run(int seed, PlantedBug bug = PlantedBug.None, bool isTraced = false)
    {
        var trace = isTraced ? new SimTrace() : null;
        if (bug.IsUsageBug()) return UsageScenario.Run(seed, bug, trace);
        var region = Scenario.Run(seed, bug, trace);
        if (bug != PlantedBug.None || region.Broken is not null) return region;
        var usage = UsageScenario.Run(seed, bug, trace);
        return usage with
        {
            Events = region.Events + usage.Events,
            Print = (region.Print * FnvPrime) ^ usage.Print,
            Words = region.Words.Concat(usage.Words).ToDictionary(),
        };
    }
}
