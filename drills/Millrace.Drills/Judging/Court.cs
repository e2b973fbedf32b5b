namespace Millrace.Drills.Judging;

/// <summary>Runs the standard checkers on a history.</summary>
internal static class Court
{
    /// <summary>Runs the fault check and J1 to J6. J7 is separate because it needs a drill's limits.</summary>
    /// <param name="tracelessShareMax">Fraction of the faults that may lack evidence of an effect.</param>
    public static IReadOnlyList<Ruling> Judge(Facts facts, double tracelessShareMax = 0) =>
    [
        FaultJudge.Judge(facts, tracelessShareMax),
        PromiseJudge.Judge(facts),
        StrangerJudge.JudgeStrangers(facts),
        StrangerJudge.JudgeRecovered(facts),
        IdempotencyJudge.Judge(facts),
        OrderJudge.Judge(facts),
        BillJudge.Judge(facts),
    ];

    /// <summary>
    /// Returns the overall state: broken if any check is broken, unknown if the faults lack evidence, and otherwise
    /// holds.
    /// </summary>
    public static RulingState Sum(IReadOnlyList<Ruling> rulings)
    {
        if (rulings.Any(ruling => ruling.State is RulingState.Broken)) return RulingState.Broken;
        var faults = rulings.Single(ruling => ruling.Judge == "faults");
        return faults.State is RulingState.Holds ? RulingState.Holds : RulingState.Unknown;
    }
}
