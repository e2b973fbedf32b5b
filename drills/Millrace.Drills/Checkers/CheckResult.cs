namespace Millrace.Drills.Checkers;

/// <summary>The state of a check.</summary>
internal enum CheckState
{
    Holds,

    Broken,

    /// <summary>The history neither confirms nor refutes the rule.</summary>
    Unknown,

    /// <summary>There is a figure, but no rule.</summary>
    Measured,
}

/// <summary>The result of one check on a history.</summary>
/// <param name="Judge">Name of the check: J1 to J7, or a drill-specific name.</param>
/// <param name="Text">A summary with the measured values.</param>
/// <param name="Examples">The first few violations.</param>
internal sealed record CheckResult(string Judge, CheckState State, string Text, IReadOnlyList<string> Examples)
{
    private const int ExamplesMax = 10;

    /// <summary>Whether the rule is about lost or wrong data, which no amount of load excuses.</summary>
    public bool IsSafetyRule { get; init; }

    /// <summary>Creates a result that is broken if there are violations, and unknown if nothing was checked.</summary>
    public static CheckResult From(string judge, int judged, string text, IReadOnlyList<string> violations)
    {
        var state = violations.Count > 0 ? CheckState.Broken
            : judged > 0 ? CheckState.Holds : CheckState.Unknown;
        return new CheckResult(judge, state, text, [.. violations.Take(ExamplesMax)]);
    }

    /// <summary>Creates the result of a drill-specific check.</summary>
    public static CheckResult Expect(string judge, bool holds, string text) =>
        new(judge, holds ? CheckState.Holds : CheckState.Broken, text, []);
}
