using Millrace.Drills.Checkers;
using Millrace.Drills.Drills;
using Millrace.Drills.History;

namespace Millrace.Drills.Demo;

/// <summary>What happened in one second. Null means that nothing was measured.</summary>
/// <param name="Responses">The uploads of all tenants that ended.</param>
/// <param name="Failed">The steady tenants' uploads that failed.</param>
/// <param name="Rejected">The uploads of the burst and of the poison image that failed.</param>
/// <param name="MedianMs">The median latency of the steady tenants' successful uploads.</param>
/// <param name="Waiting">The number of tickets in the queue.</param>
internal sealed record TimelineSecond(
    int Responses, int Failed, int Rejected, double? MedianMs, double? SlowestMs, double? Waiting);

/// <summary>The measurements of each complete second since the load started, and the periods of the faults.</summary>
internal sealed record Timeline(
    IReadOnlyList<TimelineSecond> Points, IReadOnlyList<(string Name, double From, double To)> Faults)
{
    public static double Seconds(long nanoseconds) => nanoseconds / 1e9;

    public static Timeline From(HistoryIndex facts, IReadOnlyList<TopSample> samples, long nowNs)
    {
        var steady = RequestSpan.From(facts, Operation.Convert).ToLookup(span => (int)Seconds(span.ToNs));
        var extra = RequestSpan.From(facts, DemoChecks.Burst).Concat(RequestSpan.From(facts, PoisonDrills.Name))
            .ToLookup(span => (int)Seconds(span.ToNs));
        var heals = facts.GetEntries(Operation.Heal).ToLookup(entry => entry.Key, entry => entry.TNs);
        var faults = facts.GetEntries(Operation.Fault).Where(entry => entry.Type is EntryType.Invoke)
            .Select(entry => (entry.Key, Seconds(entry.TNs), Seconds(heals[entry.Key].FirstOrDefault(nowNs))));
        return new Timeline([.. Enumerable.Range(0, (int)Seconds(nowNs)).Select(Measure)], [.. faults]);

        TimelineSecond Measure(int second)
        {
            var latencies = steady[second].Where(span => span.Type is EntryType.Ok)
                .Select(span => (double?)(1000 * Seconds(span.ToNs - span.FromNs))).Order().ToList();
            // The samples are slightly more than a second apart, so some seconds have none of their own.
            var sample = samples.LastOrDefault(sample => sample.Second < second + 1 && sample.Second > second - 2);
            return new TimelineSecond(
                steady[second].Count() + extra[second].Count(), steady[second].Count() - latencies.Count,
                extra[second].Count(span => span.Type is not EntryType.Ok),
                latencies.ElementAtOrDefault(latencies.Count / 2), latencies.Max(), sample?.Waiting);
        }
    }
}
