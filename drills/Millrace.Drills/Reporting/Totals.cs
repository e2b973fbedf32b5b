using Millrace.Drills.Checkers;

namespace Millrace.Drills.Reporting;

/// <summary>The number of drill runs with each result.</summary>
internal sealed record Totals(int Passed, int Failed, int Unknown)
{
    /// <summary>0 if all runs passed, 1 if any failed, and 3 if none failed but some are unknown.</summary>
    public int ExitCode => Failed > 0 ? 1 : Unknown > 0 ? 3 : 0;

    public static Totals From(IReadOnlyList<CheckState> states) => new(
        states.Count(state => state is CheckState.Holds), states.Count(state => state is CheckState.Broken),
        states.Count(state => state is CheckState.Unknown));

    /// <inheritdoc/>
    public override string ToString() => $"{Passed} passed, {Failed} failed, {Unknown} unknown";
}
