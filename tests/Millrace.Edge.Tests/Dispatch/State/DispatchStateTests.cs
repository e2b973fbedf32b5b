using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;
using static Millrace.Edge.Tests.Dispatch.State.DispatchStates;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class DispatchStateTests
{
    [Fact]
    public void Begin_EnqueuesFirstTicketWithStrikes()
    {
        var step = Begin(strikes: 1);

        Assert.Equal(new TicketCopy(1, 1, TicketCause.First), step.Enqueue);
    }

    [Fact]
    public void Fetch_WhenClaimedByAnotherWorker_ReturnsTaken() =>
        Assert.Equal(ClaimStatus.Taken, Claimed(Ann).Fetch(Bob, isHedge: false).Answer);

    [Fact]
    public void Fetch_BySameWorker_RenewsClaim()
    {
        var again = Claimed(Ann).Fetch(Ann, isHedge: false);

        Assert.Equal(ClaimStatus.Granted, again.Answer);
        Assert.Equal(2, again.Claim?.Number);
        Assert.Equal(ClaimStatus.Taken, again.State.GaveUp(Ann, number: 1).State.Fetch(Bob, isHedge: false).Answer);
        Assert.Equal(ClaimStatus.Granted, again.State.GaveUp(Ann, number: 2).State.Fetch(Bob, isHedge: false).Answer);
    }

    [Fact]
    public void GaveUp_AfterACopyWasDropped_ReplacesTheTicketOnce()
    {
        var taken = Claimed(Ann).Fetch(Bob, isHedge: false).State.GaveUp(Ann);
        var duplicate = Claimed(Ann).Started(Ann).Fetch(Ann, isHedge: false).State.GaveUp(Ann);

        Assert.Equal(new TicketCopy(1, 0, TicketCause.NoOutcome), taken.Enqueue);
        Assert.Equal(taken.Enqueue, duplicate.Enqueue);
        Assert.Null(taken.State.Fetch(Bob, isHedge: false).State.GaveUp(Bob).Enqueue);
        Assert.Null(Claimed(Ann).GaveUp(Ann).Enqueue);
    }

    [Fact]
    public void Fetch_Hedge_IsGrantedToOneOtherWorker()
    {
        var hedged = Claimed(Ann).HedgeDue();

        Assert.Equal(new TicketCopy(1, 0, TicketCause.Slow), hedged.Enqueue);
        Assert.Equal(ClaimStatus.Taken, hedged.State.Fetch(Ann, isHedge: true).Answer);
        var second = hedged.State.Fetch(Bob, isHedge: true);
        Assert.Equal(ClaimStatus.Granted, second.Answer);
        Assert.Equal(ClaimStatus.Taken, second.State.Fetch(Cid, isHedge: true).Answer);
        Assert.Null(second.State.HedgeDue().Enqueue);
    }

    [Fact]
    public void Fetch_ByHedgeHolder_RenewsClaim()
    {
        var second = Claimed(Ann).HedgeDue().State.Fetch(Bob, isHedge: true);

        var again = second.State.GaveUp(Ann).State.Fetch(Bob, isHedge: true);

        Assert.Equal(ClaimStatus.Granted, again.Answer);
        Assert.Equal(second.Claim!.Value.Number + 1, again.Claim?.Number);
    }

    [Fact]
    public void Overtaken_WhileUnclaimed_EnqueuesOneHedgeAndGrantsOneClaim()
    {
        var waiting = Waiting();

        var step = waiting.Overtaken();

        Assert.Equal(new TicketCopy(1, 0, TicketCause.Overtaken), step.Enqueue);
        Assert.Null(step.State.Overtaken().Enqueue);
        var claimed = step.State.Fetch(Bob, isHedge: true);
        Assert.Equal(ClaimStatus.Granted, claimed.Answer);
        Assert.Equal(ClaimStatus.Taken, claimed.State.Fetch(Ann, isHedge: false).Answer);
        Assert.Equal(ClaimStatus.Taken, claimed.State.Fetch(Bob, isHedge: false).Answer);
        Assert.Null(claimed.State.HedgeDue().Enqueue);
        var first = step.State.Fetch(Ann, isHedge: false).State;
        Assert.True(first.Delivered(Ann).IsTaken);
    }

    [Fact]
    public void Overtaken_WhenOriginalIsClaimedFirst_GrantsNoSecondClaim()
    {
        var repeated = Waiting().Overtaken().State;

        var claimed = repeated.Fetch(Ann, isHedge: false).State;

        Assert.Equal(ClaimStatus.Taken, claimed.Fetch(Bob, isHedge: true).Answer);
        Assert.Equal(ClaimStatus.Granted, claimed.GaveUp(Ann).State.Fetch(Bob, isHedge: true).Answer);
    }

    [Fact]
    public void Overtaken_WhenUnstoredClaimedEndedOrSuspect_EnqueuesNothing()
    {
        var unstored = Begin(strikes: 0).State;
        var suspect = Waiting(strikes: 1);

        Assert.Null(unstored.Overtaken().Enqueue);
        Assert.Null(suspect.Overtaken().Enqueue);
        Assert.Null(Claimed(Ann).Overtaken().Enqueue);
        Assert.Null(Claimed(Ann).GaveUp(Ann).State.Closed(At(0)).State.Overtaken().Enqueue);
    }

    [Fact]
    public void Delivered_ByOriginalAndHedge_CountsOnce()
    {
        var both = Claimed(Ann).HedgeDue().State.Fetch(Bob, isHedge: true).State;

        var won = both.Delivered(Bob);
        var late = won.State.Delivered(Ann);
        var over = late.State;

        Assert.True(won is { IsTaken: true, Claim.IsHedge: true, State.IsOver: false });
        Assert.False(late.IsTaken);
        Assert.True(over.IsOver);
        Assert.Equal(ClaimStatus.Gone, over.Fetch(Cid, isHedge: false).Answer);
    }

    [Fact]
    public void WorkerLost_BeforeStart_RetriesImmediatelyWithoutStrike()
    {
        var step = Claimed(Ann).WorkerLost(Ann);

        Assert.Equal(new TicketCopy(2, 0, TicketCause.WorkerLost), step.Enqueue);
        Assert.Null(step.Strike);
    }

    [Fact]
    public void WorkerLost_AfterStart_RecordsStrikeBeforeRetry()
    {
        var lost = Claimed(Ann).Started(Ann).WorkerLost(Ann);

        Assert.Equal(new StrikeAttempt(1, IsIsolated: false), lost.Strike);
        Assert.Null(lost.Enqueue);
        Assert.Equal(ClaimStatus.Later, lost.State.Fetch(Bob, isHedge: false).Answer);
        Assert.Equal(
            new TicketCopy(2, 1, TicketCause.WorkerLost), lost.State.StrikeCounted(PoisonVerdict.Suspect).Enqueue);
        Assert.Equal(
            ConversionFailure.Quarantined, lost.State.StrikeCounted(PoisonVerdict.Quarantined).End);
    }

    [Fact]
    public void WorkerLost_WhileHedgeIsClaimed_EnqueuesNothing()
    {
        var both = Claimed(Ann).HedgeDue().State.Fetch(Bob, isHedge: true).State;

        var lost = both.WorkerLost(Ann);

        Assert.Null(lost.Enqueue);
        Assert.Null(lost.End);
        Assert.True(lost.State.First is { IsHedge: true } claim && claim.Worker == Bob);
    }

    [Fact]
    public void WorkerLost_ThirdTime_Fails()
    {
        var second = Claimed(Ann).WorkerLost(Ann).State.Fetch(Bob, isHedge: false).State;
        var third = second.WorkerLost(Bob).State.Fetch(Cid, isHedge: false).State;

        Assert.Equal(ConversionFailure.WorkerLost, third.WorkerLost(Cid).End);
    }

    [Fact]
    public void Rejected_WhenAlreadyClaimed_DoesNotFail()
    {
        var copy = Begin().Enqueue!.Value;

        Assert.Null(Claimed(Ann).Rejected(copy).End);
        Assert.Equal(ConversionFailure.QueueFull, Begin(0).State.Rejected(copy).End);
    }

    [Fact]
    public void Tick_AtDeadline_DistinguishesSlowQueueFromSlowWorkers()
    {
        var fresh = Begin(0).State;

        Assert.Equal(ConversionFailure.QueueUnavailable, fresh.Tick(At(30), default).End);
        Assert.Equal(ConversionFailure.QueueDeadline, Waiting().Tick(At(30), default).End);
        Assert.Equal(ConversionFailure.QueueDeadline, Claimed(Ann).Tick(At(30), default).End);
    }

    [Fact]
    public void Tick_AtQueueTimeout_FailsOnlyWhileUnclaimed()
    {
        Assert.Null(Claimed(Ann).Tick(At(10), default).End);
        Assert.Equal(
            ConversionFailure.QueueDeadline, Claimed(Ann).GaveUp(Ann).State.Tick(At(10), default).End);
    }

    [Fact]
    public void Delivered_ByWorkerPresumedLost_IsAcceptedWhileClientWaits()
    {
        var lost = Claimed(Ann).WorkerLost(Ann).State;

        Assert.True(lost.Delivered(Ann).IsTaken);
    }

    [Fact]
    public void InvalidResult_DefersOnlyThatWorkerForOneSecond()
    {
        var retry = Claimed(Ann).InvalidResult(Ann, At(5));

        Assert.Equal(new TicketCopy(2, 0, TicketCause.NoOutcome), retry.Enqueue);
        Assert.Equal(ClaimStatus.Later, retry.State.Fetch(Ann, isHedge: false, At(5.9)).Answer);
        Assert.Equal(ClaimStatus.Granted, retry.State.Fetch(Ann, isHedge: false, At(6)).Answer);
        Assert.Equal(ClaimStatus.Granted, retry.State.Fetch(Bob, isHedge: false, At(5)).Answer);
    }

    [Theory]
    [InlineData(false, false, false, 10)]
    [InlineData(false, true, false, 15)]
    [InlineData(false, true, true, 20)]
    [InlineData(true, true, false, 29.95)]
    public void Tick_WithoutClaim_FailsAfterExtendedWait(bool isCellDown, bool sawOutage, bool lostWorker, double at)
    {
        var (step, now) = (new DispatchStep(Waiting()), TimeSpan.Zero);

        for (var ticks = 0; step.End is null && ticks < 200; ticks++)
        {
            now = step.State.NextTick;
            step = step.State.Tick(now, new(isCellDown, sawOutage, lostWorker));
        }

        Assert.Equal((ConversionFailure.QueueDeadline, At(at)), (step.End, now));
    }

    [Theory]
    [InlineData(0, 0.1, 0.5)]
    [InlineData(0, 2, 2)]
    [InlineData(3, 2, 3.5)]
    public void Fetch_SchedulesHedgeAtLeastMinimumAfterClaim(double claimedAt, double slowAt, double expected) =>
        Assert.Equal(At(expected), Waiting().Fetch(Ann, isHedge: false, At(claimedAt), At(slowAt)).State.NextTick);

    [Fact]
    public void Closed_WhileClaimed_KeepsConversionForLimitedTime()
    {
        var closed = Claimed(Ann).Closed(At(2));

        Assert.True(closed is { IsTaken: true, State: { Readers: 1, IsOver: false, Sight: null } });
        Assert.Equal(At(62), closed.State.NextTick);
        Assert.False(closed.State.Tick(At(61), default).State.IsOver);
        Assert.Equal(FirstSightOutcome.Unknown, closed.State.Tick(At(62), default).State.Sight);
        Assert.False(Claimed(Ann).Delivered(Ann).State.Closed(At(2)).IsTaken);
    }

    [Fact]
    public void Sight_AfterAnyCrash_IsNotHarmless()
    {
        var retried = Claimed(Ann).Started(Ann).WorkerLost(Ann).State.StrikeCounted(PoisonVerdict.Suspect).State;

        Assert.Equal(FirstSightOutcome.Harmless, Claimed(Ann).Delivered(Ann).State.Sight);
        Assert.Equal(FirstSightOutcome.Unknown, Claimed(Ann).Delivered(Ann, attempts: 0).State.Sight);
        Assert.Equal(FirstSightOutcome.Death, Claimed(Ann).Delivered(Ann, attempts: 2).State.Sight);
        Assert.Equal(FirstSightOutcome.Death, retried.Fetch(Bob).State.Delivered(Bob).State.Sight);
    }
}
