using Microsoft.Extensions.Time.Testing;
using Millrace.Queue.Rabbit.Poison;

namespace Millrace.Queue.Tests.Rabbit;

public sealed class PoisonRepairScheduleTests
{
    private static readonly TimeSpan Half = TimeSpan.FromSeconds(15);
    private static readonly string[] Nodes = ["first", "second"];

    private readonly FakeTimeProvider _time = new();
    private readonly PoisonRepairSchedule _schedule;

    public PoisonRepairScheduleTests() => _schedule = new(Half * 2, _time);

    [Fact]
    public void Check_WhileAllNodesStayUp_IsDueAfterTheDelay() =>
        Assert.Equal([false, false, true], Fail(Nodes, Nodes, Nodes));

    [Fact]
    public void Check_WhileNodeIsUnavailable_IsNeverDue() => Assert.DoesNotContain(true, Fail([], [], [], []));

    [Fact]
    public void Check_AfterNodeReconnects_WaitsAgain()
    {
        string[] reconnected = ["first", "second again"];

        Assert.Equal([false, false, false, false, true], Fail(Nodes, Nodes, reconnected, reconnected, reconnected));
    }

    [Fact]
    public void Check_AfterReset_WaitsAgain()
    {
        Fail(Nodes, Nodes, Nodes);

        _schedule.Reset();

        Assert.Equal([false, false, true], Fail(Nodes, Nodes, Nodes));
    }

    private List<bool> Fail(params string[][] states) =>
    [
        .. states.Select(sessions =>
        {
            _time.Advance(Half);
            return _schedule.RecordFailure(sessions);
        }),
    ];
}
