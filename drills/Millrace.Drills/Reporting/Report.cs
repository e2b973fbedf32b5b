using System.Globalization;
using Millrace.Drills.Checkers;
using Millrace.Drills.Running;

namespace Millrace.Drills.Reporting;

/// <summary>Formats drill results for the console.</summary>
internal static class Report
{
    private const int PrintedFailuresMax = 10;

    /// <summary>Prints the result of a run and, unless it passed, the command that reproduces it.</summary>
    public static void Print(DrillVerdict verdict, string folder)
    {
        Print(verdict.Rulings);
        foreach (var phase in verdict.Phases) Console.Out.WriteLine("    " + Line(phase));
        Console.Out.WriteLine($"drill {verdict.Name}: {verdict.StateText}; {folder}");
        if (!verdict.Passed) Console.Out.WriteLine($"  again: {verdict.ReproCommand}");
    }

    public static void Print(IEnumerable<CheckResult> rulings)
    {
        foreach (var ruling in rulings)
        {
            Console.Out.WriteLine($"    {Sign(ruling.State)} {ruling.Judge}: {ruling.Text}");
            if (ruling.State is not CheckState.Broken) continue;
            foreach (var example in ruling.Examples) Console.Out.WriteLine($"           {example}");
        }
    }

    /// <summary>Prints the first failed requests, so that their reasons are also in the log of a CI job.</summary>
    public static void PrintFailures(IReadOnlyList<string> failures)
    {
        if (failures.Count > 0) Console.Out.WriteLine($"  {failures.Count} requests failed; failures.txt lists all:");
        foreach (var failure in failures.Take(PrintedFailuresMax)) Console.Out.WriteLine($"    {failure}");
    }

    /// <summary>Returns a Markdown table with each drill's guarantee and latest result.</summary>
    /// <param name="drills">The drills, in the order of the rows.</param>
    /// <param name="latestRuns">At most one run per drill.</param>
    public static string Markdown(IReadOnlyList<Drill> drills, IReadOnlyList<DrillVerdict> latestRuns)
    {
        var runs = latestRuns.ToDictionary(run => run.Name);
        var rows = drills.Select(drill =>
            $"| `{drill.Name}` | {drill.Promise} | {FormatResult(runs.GetValueOrDefault(drill.Name))} |\n");
        return "| Drill | Guarantee | Latest result | Failed conversions | Longest gap |\n|---|---|---|---|---|\n"
            + string.Concat(rows);
    }

    private static string FormatResult(DrillVerdict? run)
    {
        if (run is null) return "Not verified | - | -";
        var result = run.Passed ? "Passed" : "**Failed**";
        var failed = run.Phases.Sum(phase => phase.Failed);
        var total = run.Phases.Sum(phase => phase.Begun);
        var gap = run.LongestGapSeconds?.ToString("0.0 's'", CultureInfo.InvariantCulture) ?? "-";
        return string.Create(CultureInfo.InvariantCulture, $"{result} | {failed} of {total} | {gap}");
    }

    private static string Line(Phase phase) => string.Create(
        CultureInfo.InvariantCulture,
        $"{phase.Name}: {phase.Begun} conversions, {phase.Failed} failed, p50 {phase.P50Ms:0} ms, "
        + $"p99 {phase.P99Ms:0} ms, worst {phase.WorstMs:0} ms");

    private static string Sign(CheckState state) => state switch
    {
        CheckState.Holds => "ok  ",
        CheckState.Broken => "FAIL",
        CheckState.Measured => "    ",
        _ => "  ? ",
    };
}
