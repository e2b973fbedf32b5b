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
        Poll(3);
        Poll(1);
        Poll(7);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(TimeSpan.FromSeconds(2), _monitor.BacklogDuration);
    }

    [Fact]
    public void BacklogDuration_AfterEmptyPoll_Restarts()
    {
        Poll(3);
        Poll(0);
        Assert.Equal(TimeSpan.Zero, _monitor.BacklogDuration);
        Poll(3);
        Poll(3);

        Assert.Equal(TimeSpan.FromSeconds(1), _monitor.BacklogDuration);
    }

    [Fact]
    public void BacklogDuration_WithoutRecentPoll_IsZero()
    {
        Poll(3);
        Poll(3);

        _time.Advance(TimeSpan.FromSeconds(6));

        Assert.Equal(TimeSpan.Zero, _monitor.BacklogDuration);
    }

    [Fact]
    public void OldestAge_WithoutConsumers_GrowsUntilTheQueueIsEmpty()
    {
        Poll(0);
        Poll(3);
        Poll(4);
        Poll(4);
        Assert.Equal(TimeSpan.FromSeconds(2), _monitor.OldestAge);

        Poll(0);

        Assert.Equal(TimeSpan.Zero, _monitor.OldestAge);
    }

    [Fact]
    public void OldestAge_WhenConsumersTakeNothing_GrowsUntilATicketLeaves()
    {
        _monitor.Consumers = 2;
        for (var poll = 0; poll <= 3; poll++) Poll(5);
        Assert.Equal(TimeSpan.Zero, _monitor.OldestAge);
        for (var poll = 4; poll <= 60; poll++) Poll(5);
        Assert.Equal(TimeSpan.FromSeconds(60), _monitor.OldestAge);

        Poll(4);

        Assert.Equal(TimeSpan.Zero, _monitor.OldestAge);
    }

    [Fact]
    public void OldestAge_AfterALease_IsItsWaitTimeUntilTheQueueIsEmpty()
    {
        _monitor.Consumers = 1;
        Poll(5);
        _monitor.RecordLease(TimeSpan.FromHours(1));
        Assert.Equal(TimeSpan.FromHours(1), _monitor.OldestAge);

        Poll(0);
        Poll(1);

        Assert.Equal(TimeSpan.Zero, _monitor.OldestAge);
    }

    [Fact]
    public void RecentConsumers_IsZeroOnlyAfterTwoPollsWithoutConsumers()
    {
        _monitor.Consumers = 1;
        _monitor.Consumers = 0;
        Assert.Equal(1, _monitor.RecentConsumers);

        _monitor.Consumers = 0;

        Assert.Equal(0, _monitor.RecentConsumers);
    }

    [Fact]
    public void HasLeader_OnlyRightAfterPollThatFoundConsumers_IsTrue()
    {
        (_monitor.Depth, _monitor.Consumers) = (0, 0);
        Assert.False(_monitor.HasLeader);
        (_monitor.Depth, _monitor.Consumers) = (0, 1);
        Assert.True(_monitor.HasLeader);

        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.False(_monitor.HasLeader);
    }

    [Fact]
    public void IsActive_FollowsDepthAndRecentConfirms()
    {
        Assert.False(_monitor.IsActive);
        _monitor.RecordConfirm();
        Assert.True(_monitor.IsActive);
        _time.Advance(TimeSpan.FromSeconds(5));
        Assert.False(_monitor.IsActive);
        Poll(1);
        Assert.True(_monitor.IsActive);
    }

    private void Poll(long depth)
    {
        _time.Advance(TimeSpan.FromSeconds(1));
        _monitor.Depth = depth;
    }
}
