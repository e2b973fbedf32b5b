using Microsoft.Extensions.Time.Testing;
using Millrace.Queue.Rabbit.Links;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class LaneMonitorTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly LaneMonitor _monitor;

    public LaneMonitorTests() => _monitor = new LaneMonitor(100, _time);

    [Fact]
    public void BacklogDuration_WhenEveryPollSeesTickets_SpansFirstToLastPoll()
    {
        Look(3);
        Look(1);
        Look(7);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(TimeSpan.FromSeconds(2), _monitor.BacklogDuration);
    }

    [Fact]
    public void BacklogDuration_AfterEmptyPoll_Restarts()
    {
        Look(3);
        Look(0);
        Assert.Equal(TimeSpan.Zero, _monitor.BacklogDuration);
        Look(3);
        Look(3);

        Assert.Equal(TimeSpan.FromSeconds(1), _monitor.BacklogDuration);
    }

    [Fact]
    public void BacklogDuration_WithoutRecentPoll_IsZero()
    {
        Look(3);
        Look(3);

        _time.Advance(TimeSpan.FromSeconds(6));

        Assert.Equal(TimeSpan.Zero, _monitor.BacklogDuration);
    }

    private void Look(long depth)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _monitor.Depth = depth;
    }
}
