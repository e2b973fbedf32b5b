using Millrace.ClusterChecks.Checks.Fleet;

namespace Millrace.ClusterChecks.Tests.Checks.Fleet;

public sealed class FleetHistoryTests
{
    private static readonly Uri First = new("http://127.0.0.1:1");
    private static readonly Uri Killed = new("http://127.0.0.1:2");
    private static readonly Interval Window = new(10, 20);

    [Fact]
    public void GetUsefullyBusy_IgnoresRepeatedAndUndeliveredConversions()
    {
        var history = new FleetHistory(
            [new(1, First, new(4, 16), null), new(2, First, new(9, 30), "timeout")],
            [new(1, new(5, 15)), new(1, new(10, 20)), new(2, new(18, 28)), new(3, new(0, 9))]);

        Assert.Equal(0.5, history.GetUsefullyBusy(Window), precision: 6);
        Assert.Equal(1.7, history.GetBusy(Window), precision: 6);
    }

    [Theory]
    [InlineData(21, 0.5)]
    [InlineData(16, 0)]
    public void GetUsefullyBusy_CountsWorkForAKilledEdgeOnlyBeforeTheKill(double killedAt, double expected)
    {
        var history = new FleetHistory(
            [new(1, Killed, new(14, killedAt), FleetRequest.Disconnected)], [new(1, new(15, 23))]);

        Assert.Equal(expected, history.GetUsefullyBusy(Window), precision: 6);
    }

    [Fact]
    public void GetInFlightAndGetRate_CountOnlySuccessfulRequests()
    {
        var history = new FleetHistory(
            [
                new(1, First, new(0, 30), null), new(2, First, new(12, 17), null),
                new(3, First, new(10, 19), "503 requests-full"), new(4, Killed, new(10, 19), null),
            ],
            []);

        Assert.Equal(1.5, history.GetInFlight(Window, First), precision: 6);
        Assert.Equal(0.2, history.GetRate(Window), precision: 6);
    }

    [Theory]
    [InlineData(true, FleetRequest.Disconnected, 16, 0)]
    [InlineData(true, FleetRequest.Disconnected, 14, 1)]
    [InlineData(true, "503 requests-full", 16, 1)]
    [InlineData(false, FleetRequest.Disconnected, 16, 1)]
    public void CountErrors_ExcusesOnlyConnectionsThatTheKillClosed(
        bool isKilledEdge, string error, double end, int expected)
    {
        var history = new FleetHistory([new(1, isKilledEdge ? Killed : First, new(10, end), error)], []);

        Assert.Equal(expected, history.CountErrors(Killed, killedAt: 15).Values.Sum());
    }
}
