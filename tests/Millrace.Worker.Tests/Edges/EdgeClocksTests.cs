using Microsoft.Extensions.Time.Testing;
using Millrace.Core.Tickets;
using Millrace.Worker.Edges;

namespace Millrace.Worker.Tests.Edges;

public sealed class EdgeClocksTests
{
    private const string Edge = "http://127.0.0.1:9000";
    private readonly FakeTimeProvider _time = new();
    private readonly EdgeClocks _clocks;

    public EdgeClocksTests() => _clocks = new EdgeClocks(_time);

    private static Ticket Ticket { get; } = LinkedWorker.Ticket(Edge);

    [Fact]
    public void GetRemainingTime_ForUnknownEdge_IsNull()
    {
        Assert.Null(_clocks.GetRemainingTime(Ticket));
    }

    [Theory]
    [InlineData(-60)]
    [InlineData(60)]
    public void GetRemainingTime_UsesEdgesClockInsteadOfLocalClock(int seconds)
    {
        _time.SetUtcNow(Ticket.Deadline.AddSeconds(seconds));
        _clocks.Update(Edge, Ticket.Deadline.AddSeconds(-5));

        _time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(TimeSpan.FromSeconds(3), _clocks.GetRemainingTime(Ticket));
    }

    [Fact]
    public void GetRemainingTime_AfterMaxAge_IsNull()
    {
        _clocks.Update(Edge, Ticket.Deadline.AddSeconds(1));
        Assert.True(_clocks.GetRemainingTime(Ticket) < TimeSpan.Zero);

        _time.Advance(EdgeClocks.MaxAge + TimeSpan.FromTicks(1));

        Assert.Null(_clocks.GetRemainingTime(Ticket));
    }

    [Fact]
    public void GetRemainingTime_AfterSessionEnds_IsNull()
    {
        _clocks.Update(Edge, Ticket.Deadline.AddHours(1));

        _clocks.Remove(Edge);

        Assert.Null(_clocks.GetRemainingTime(Ticket));
    }

    [Fact]
    public void Update_WithManyEdges_StillTracksNewEdge()
    {
        for (var edge = 0; edge < 5000; edge++) _clocks.Update($"http://edge-{edge}", Ticket.Deadline);

        _clocks.Update(Edge, Ticket.Deadline);

        Assert.Equal(TimeSpan.Zero, _clocks.GetRemainingTime(Ticket));
    }
}
