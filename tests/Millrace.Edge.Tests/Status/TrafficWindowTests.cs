using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Availability;
using Millrace.Core.Status;
using Millrace.Edge.Status;

namespace Millrace.Edge.Tests.Status;

public sealed class TrafficWindowTests
{
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public void Read_AfterSteadyTraffic_ReturnsTheRateAndQuantiles()
    {
        var window = new TrafficWindow(_time);
        for (var number = 0; number < 3000; number++)
        {
            window.Add(ResponseKind.Good, TimeSpan.FromMilliseconds(1 + (number % 1000)), null);
            _time.Advance(TimeSpan.FromMilliseconds(50));
        }

        var report = window.Read(window.StartedAt);

        Assert.Equal(20, report.RequestsPerSecond, 0.01);
        Assert.Equal([600, 1200, 1200, 0], report.Minutes.Take(4).Select(minute => minute.Good));
        Assert.Equal(0.5, LatencyHistogram.Estimate(report.Latencies, 0.5)!.Value, 0.02);
        Assert.Equal(0.99, LatencyHistogram.Estimate(report.Latencies, 0.99)!.Value, 0.04);
    }

    [Fact]
    public void Read_AfterAnIdleHour_RetainsOnlyUnreportedHours()
    {
        var window = new TrafficWindow(_time);
        window.Add(ResponseKind.Bad, TimeSpan.FromDays(1), new("internal", 500, "", 1, window.Now, null, "job"));
        _time.Advance(TimeSpan.FromMinutes(TrafficReport.MinutesMax));

        var report = window.Read(window.StartedAt);

        Assert.Equal([new TrafficHour(window.StartedAt, new(0, 1, 0))], report.Hours);
        Assert.Empty(window.Read(window.Now).Hours);
        Assert.Empty(report.Errors);
        Assert.Equal(0, report.Minutes.Sum(minute => minute.GetTotal()));
        Assert.Null(LatencyHistogram.Estimate(report.Latencies, 0.5));
    }
}
