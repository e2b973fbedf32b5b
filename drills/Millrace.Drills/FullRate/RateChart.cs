using static Millrace.Drills.Demo.TimelineChart;

namespace Millrace.Drills.FullRate;

/// <summary>Draws a run in the style of the demo's chart.</summary>
internal static class RateChart
{
    public static string Draw(RateTimeline timeline)
    {
        var seconds = Enumerable.Range(0, timeline.Succeeded.Length).ToList();
        Series[][] rows =
        [
            [new("Images per second", Blue, Convert(timeline.Succeeded))],
            [new("Median latency of hits in ms", Blue, Measure(0.5)), new("99th percentile", Pale, Measure(0.99))],
            [new("Memory of the largest edge in MB", Purple, timeline.EdgeMegabytes)],
            [new("Errors per second", Red, Convert(timeline.Failed))],
        ];
        return Demo.TimelineChart.Draw(
            "Requests, latency, memory and errors of the full-rate drill. Faults are shaded.", timeline.Faults,
            timeline.Faults.Select(fault => (fault.Name, "", fault.From)), rows);

        double?[] Measure(double quantile) =>
            [.. seconds.Select(second => timeline.GetHitLatency(quantile, second..(second + 1)))];

        static double?[] Convert(int[] counts) => [.. counts.Select(count => (double?)count)];
    }
}
