using CsCheck;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Tests.Dispatch;

public sealed class HedgingPolicyTests
{
    private static readonly DispatchOptions Defaults = new();

    [Fact]
    public void GetDelay_WithTooFewSamples_ReturnsNull()
    {
        var policy = new HedgingPolicy(Defaults);
        for (var i = 0; i < 99; i++) policy.RecordLatency(Lane.Interactive, TimeSpan.FromSeconds(1));

        Assert.Null(policy.GetDelay(Lane.Interactive));
    }

    [Fact]
    public void GetDelay_WithEnoughSamples_IsMultipleOfLanesP95()
    {
        var policy = new HedgingPolicy(Defaults);
        for (var i = 1; i <= 100; i++) policy.RecordLatency(Lane.Heavy, TimeSpan.FromMilliseconds(10 * i));

        Assert.InRange(policy.GetDelay(Lane.Heavy)!.Value.TotalMilliseconds, 3 * 940, 3 * 960);
        Assert.Null(policy.GetDelay(Lane.Interactive));
    }

    [Fact]
    public void Policy_WithSharesOfZero_AllowsNoDuplicate()
    {
        var policy = new HedgingPolicy(Defaults with { HedgeShare = 0, RepeatShare = 0 });
        for (var i = 0; i < 200; i++) policy.RecordLatency(Lane.Interactive, TimeSpan.FromSeconds(1));
        policy.RecordTicket(TicketCause.First);
        policy.RecordClaim(Lane.Interactive, 0, 2);

        Assert.Null(policy.GetDelay(Lane.Interactive));
        Assert.False(policy.MayHedge);
        Assert.False(policy.MayRepeat(Lane.Interactive, 0, 1));
    }

    [Fact]
    public void MayHedge_InAnyHistory_StaysWithinHedgeFraction() =>
        Gen.Bool.Array[1, 3000].Sample(events =>
        {
            var policy = new HedgingPolicy(Defaults);
            var (sent, hedged) = (0, 0);
            foreach (var isTicket in events.Where(isTicket => isTicket || policy.MayHedge))
            {
                policy.RecordTicket(isTicket ? TicketCause.First : TicketCause.Slow);
                (sent, hedged) = isTicket ? (sent + 1, hedged) : (sent, hedged + 1);
            }
            Assert.True(hedged <= (sent * Defaults.HedgeShare) + 1e-6);
        });
}
