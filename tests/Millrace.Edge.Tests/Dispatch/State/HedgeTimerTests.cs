using CsCheck;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class HedgeTimerTests
{
    private static readonly HedgeRules Rules = new(0.02, 3, TimeSpan.FromMilliseconds(500));

    [Fact]
    public void GetDelay_WithTooFewSamples_ReturnsNull()
    {
        var clock = new HedgeTimer(Rules);
        for (var i = 0; i < 99; i++) clock.RecordLatency(Lane.Interactive, TimeSpan.FromSeconds(1));

        Assert.Null(clock.GetDelay(Lane.Interactive));
    }

    [Fact]
    public void GetDelay_WithEnoughSamples_IsMultipleOfLanesP95()
    {
        var clock = new HedgeTimer(Rules);
        for (var i = 1; i <= 100; i++) clock.RecordLatency(Lane.Heavy, TimeSpan.FromMilliseconds(10 * i));

        Assert.InRange(clock.GetDelay(Lane.Heavy)!.Value.TotalMilliseconds, 3 * 940, 3 * 960);
        Assert.Null(clock.GetDelay(Lane.Interactive));
    }

    [Fact]
    public void GetDelay_WhenConversionsAreFast_ReturnsMinimum()
    {
        var clock = new HedgeTimer(Rules);
        for (var i = 0; i < 200; i++) clock.RecordLatency(Lane.Interactive, TimeSpan.FromMilliseconds(5));

        Assert.Equal(Rules.Min, clock.GetDelay(Lane.Interactive));
    }

    [Fact]
    public void GetDelay_WhenDisabled_ReturnsNull()
    {
        var clock = new HedgeTimer(Rules with { Share = 0 });
        for (var i = 0; i < 200; i++) clock.RecordLatency(Lane.Interactive, TimeSpan.FromSeconds(1));
        clock.RecordSent();

        Assert.Null(clock.GetDelay(Lane.Interactive));
        Assert.False(clock.TryTake());
    }

    [Fact]
    public void TryTake_InAnyHistory_StaysWithinHedgeFraction() =>
        Gen.Bool.Array[1, 3000].Sample(events =>
        {
            var clock = new HedgeTimer(Rules);
            var (sent, taken) = (0, 0);
            foreach (var isTicket in events)
            {
                if (!isTicket)
                {
                    taken += clock.TryTake() ? 1 : 0;
                    continue;
                }
                clock.RecordSent();
                sent++;
            }
            Assert.True(taken <= (sent * Rules.Share) + 1e-6);
        });
}
