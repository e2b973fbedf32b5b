using System.Globalization;
using Millrace.Drills.History;

namespace Millrace.Drills.Checkers;

/// <summary>
/// Checks that the region had spare capacity before the fault. Otherwise, errors and delays cannot be attributed to the
/// fault, and the result is unknown.
/// </summary>
internal static class SaturationChecker
{
    public const string Name = "load";

    // With many fast cores, the clients of the measurement do not queue, so their latency is that of an idle region.
    private const double LimitMinMs = 100;
    private const double NsPerMs = 1e6;

    /// <param name="untilNs">The end of the phase in which only the background load ran.</param>
    public static CheckResult Check(HistoryIndex facts, MeasuredLoad load, long untilNs)
    {
        // A request that outlasts the phase counts with its age at that time, because the fault may delay it further.
        var latencies = RequestSpan.From(facts, Operation.Convert).Where(span => span.FromNs < untilNs)
            .Select(span => span.Type is EntryType.Ok || span.ToNs > untilNs
                ? (Math.Min(span.ToNs, untilNs) - span.FromNs) / NsPerMs
                : double.PositiveInfinity)
            .DefaultIfEmpty(double.PositiveInfinity).Order().ToList();
        var (median, limit) = (latencies[latencies.Count / 2], Math.Max(LimitMinMs, load.SaturatedMs));
        var isSaturated = load.IsTooSlow || median > limit;
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{load.PerSecond:0.0} requests/s, {load.PerSecond / load.Capacity:0 %} of the measured capacity of "
            + $"{load.Capacity:0.0}; median latency before the fault {median:0} ms (limit {limit:0})");
        return isSaturated
            ? new CheckResult(Name, CheckState.Unknown, $"saturated, so repeat the drill on idle cores: {text}", [])
            : new CheckResult(Name, CheckState.Holds, text, []);
    }
}
