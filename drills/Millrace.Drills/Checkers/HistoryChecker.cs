namespace Millrace.Drills.Checkers;

/// <summary>Runs the standard checkers on a history.</summary>
internal static class HistoryChecker
{
    /// <summary>Runs the fault check and J1 to J6. J7 is separate because it needs a drill's limits.</summary>
    /// <param name="tracelessShareMax">Fraction of the faults that may lack evidence of an effect.</param>
    public static IReadOnlyList<CheckResult> Check(HistoryIndex facts, double tracelessShareMax = 0) =>
    [
        FaultChecker.Check(facts, tracelessShareMax),
        OutcomeChecker.Check(facts),
        UnexpectedJobChecker.CheckUnrequested(facts),
        UnexpectedJobChecker.CheckRecovered(facts),
        IdempotencyChecker.Check(facts),
        OrderChecker.Check(facts),
        BillingChecker.Check(facts),
    ];

    /// <summary>
    /// Returns the overall state: broken if any check is broken, unknown if the faults lack evidence, and otherwise
    /// holds.
    /// </summary>
    public static CheckState Summarize(IReadOnlyList<CheckResult> rulings)
    {
        if (rulings.Any(ruling => ruling.State is CheckState.Broken)) return CheckState.Broken;
        var faults = rulings.Single(ruling => ruling.Judge == "faults");
        return faults.State is CheckState.Holds ? CheckState.Holds : CheckState.Unknown;
    }
}
