using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>Checks the latency of the clients that are not involved in a fault.</summary>
internal static class BystanderChecker
{
    // Normal variation in the p99 of a few hundred requests on two shared cores.
    private const double ToleranceMs = 100;

    /// <summary>Checks that the p99 during the fault is at most a multiple of the p99 before it, plus 100 ms.</summary>
    public static CheckResult Check(HistoryIndex facts, double factorMax)
    {
        var phases = Phase.From(facts, Operation.Convert);
        var (before, during) = (phases[0], phases[1]);
        return CheckResult.Expect(
            "others", during.P99Ms <= (before.P99Ms * factorMax) + ToleranceMs, string.Create(
                CultureInfo.InvariantCulture,
                $"other clients' p99 was {before.P99Ms:0} ms before and {during.P99Ms:0} ms during the fault "
                + $"(limit {factorMax:0.0} times)"));
    }
}
