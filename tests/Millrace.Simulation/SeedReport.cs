using Millrace.Simulation.Bugs;

namespace Millrace.Simulation;

/// <summary>
/// Formats the report for a seed: the violation, the trace that led to it, and the command to reproduce it.
/// </summary>
internal static class SeedReport
{
    /// <summary>The default number of trace lines in a report.</summary>
    public const int LinesShown = 60;

    /// <summary>Runs a seed with tracing and returns the report.</summary>
    /// <param name="bug">The bug to plant.</param>
    /// <param name="lines">The number of lines to show from the end of the trace.</param>
    public static string Create(int seed, PlantedBug bug = PlantedBug.None, int lines = LinesShown)
    {
        var verdict = SeedRun.Run(seed, bug, isTraced: true);
        var word = verdict.Broken is { } broken
            ? FormattableString.Invariant(
                $"Seed {seed} violates '{broken.Invariant}' at {broken.At.TotalSeconds:0.0000} s: {broken.What}")
            : FormattableString.Invariant(
                $"Seed {seed} passed ({verdict.Events} events, {verdict.Took.TotalSeconds:0} s of virtual time).");
        var option = bug == PlantedBug.None ? "" : $" --bug {bug}";
        return $"{word}\nTrace (at most {lines} lines):\n{verdict.Trace!.GetTail(lines)}\n"
            + FormattableString.Invariant($"Full trace: ./dev simulate --seed {seed}{option}\n");
    }
}
