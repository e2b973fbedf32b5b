using Millrace.Drills.Checkers;

namespace Millrace.Drills.Demo;

/// <summary>A step of the demo.</summary>
/// <param name="Label">The step's name in the chart.</param>
/// <param name="RunAsync">Injects the fault while the load runs, and checks the guarantee.</param>
internal sealed record DemoStep(
    string Title, string Label, string Guarantee,
    Func<DemoLoad, CancellationToken, Task<IReadOnlyList<CheckResult>>> RunAsync);

/// <summary>The result of a step. Its times are seconds since the load started.</summary>
internal sealed record StepResult(DemoStep Step, double From, double To, IReadOnlyList<CheckResult> Checks)
{
    /// <summary>The checks to show. Those of the preconditions are shown only if they do not hold.</summary>
    public IEnumerable<CheckResult> Observations => Checks
        .Where(check => check.State is not CheckState.Holds || check.Judge is not (SaturationChecker.Name or "faults"))
        .Select(check => check with { Examples = [.. check.Examples.Distinct()] });

    public CheckState State => DemoChecks.Summarize(Checks);

    public string Verdict => Name(State);

    public static string Name(CheckState state) => state switch
    {
        CheckState.Holds => "held",
        CheckState.Broken => "broken",
        _ => "unknown",
    };
}

/// <summary>The results of a demo.</summary>
/// <param name="IsComplete">False if a step was aborted, which ends the demo.</param>
internal sealed record DemoReport(IReadOnlyList<StepResult> Steps, Timeline Timeline, bool IsComplete)
{
    /// <summary>The exit code of a demo that could not finish.</summary>
    public const int Incomplete = 2;

    /// <summary>Sentences about the machine, the load and the differences from production.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    public int ExitCode
    {
        get
        {
            if (Count(CheckState.Broken) > 0) return 1;
            return IsComplete ? 0 : Incomplete;
        }
    }

    public string Summary
    {
        get
        {
            var text = $"Guarantees: {Count(CheckState.Holds)} held, {Count(CheckState.Broken)} broken, "
                + $"{Count(CheckState.Unknown)} unknown.";
            if (!IsComplete) return text + " A step was aborted, so the demo is incomplete.";
            return Count(CheckState.Unknown) == 0 ? text : text + " An unknown result proves nothing.";
        }
    }

    private int Count(CheckState state) => Steps.Count(step => step.State == state);
}
