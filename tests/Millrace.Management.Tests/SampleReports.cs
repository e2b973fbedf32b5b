using Millrace.Core.Status;

namespace Millrace.Management.Tests;

/// <summary>Builds status reports for tests.</summary>
internal static class SampleReports
{
    public static string Fingerprint { get; } = new string('a', 64) + "/0123456789abcdef";

    /// <summary>Creates the report of an edge whose responses all took 100 ms and fall in the current minute.</summary>
    public static EdgeReport Create(string name, DateTimeOffset now, long good = 0, long bad = 0)
    {
        var (counts, latencies) = (new TrafficCounts(good, bad, 0), new long[LatencyHistogram.Length]);
        latencies[LatencyHistogram.GetBucket(TimeSpan.FromMilliseconds(100))] = good + bad;
        var hour = new DateTimeOffset(now.UtcTicks - (now.UtcTicks % TimeSpan.TicksPerHour), TimeSpan.Zero);
        ErrorReport[] errors = bad == 0 ? [] : [new("internal", 500, "Failed", bad, now, null, "job-" + name)];
        return new EdgeReport(
            name, "1.0", now, 10, new(2, [counts], [new(hour, counts)], latencies, errors), [new("bulk", 7, 1)],
            [new(Guid.Empty, "worker-1", 4, false)], [], []);
    }

    public static EdgeReport WithQuarantinedImage(DateTimeOffset crashedAt) => Create("a", crashedAt) with
    {
        Quarantined = [new(Fingerprint, 2, "t-1", "signal", crashedAt, crashedAt.AddDays(1))],
    };
}
