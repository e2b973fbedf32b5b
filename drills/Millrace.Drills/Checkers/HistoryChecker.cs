namespace Millrace.Drills.Checkers;

/// <summary>Runs the standard checkers on a history.</summary>
internal static class HistoryChecker
{
    /// <summary>Runs the fault check and J1 to J6. J7 is separate because it needs a drill's limits.</summary>
    /// <param name="tracelessShareMax">Fraction of the faults that may lack evidence of an effect.</param>
    public static IReadOnlyList<CheckResult> Check(HistoryIndex facts, double tracelessShareMax = 0) =>
    [
        FaultChecker.Check(facts, tracelessShareMax),
        OutcomeChecker.Check(facts) with { IsSafetyRule = true },
        UnexpectedJobChecker.CheckUnrequested(facts) with { IsSafetyRule = true },
        UnexpectedJobChecker.CheckRecovered(facts) with { IsSafetyRule = true },
        IdempotencyChecker.Check(facts) with { IsSafetyRule = true },
        OrderChecker.Check(facts),
        BillingChecker.Check(facts) with { IsSafetyRule = true },
    ];

    /// <summary>
    /// Returns the overall state. A broken check fails the drill, but in a saturated region only a safety rule does.
    /// Otherwise, the state is unknown if the region was saturated or the faults lack evidence.
    /// </summary>
    public static CheckState Summarize(IReadOnlyList<CheckResult> rulings)
    {
        var broken = rulings.Where(ruling => ruling.State is CheckState.Broken).ToList();
        if (rulings.Any(ruling => ruling is { Judge: SaturationChecker.Name, State: CheckState.Unknown }))
            return broken.Exists(ruling => ruling.IsSafetyRule) ? CheckState.Broken : CheckState.Unknown;
        if (broken.Count > 0) return CheckState.Broken;
        var faults = rulings.Single(ruling => ruling.Judge == "faults");
        return faults.State is CheckState.Holds ? CheckState.Holds : CheckState.Unknown;
    }
}
