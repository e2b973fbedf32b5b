using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Tests.Dispatch.State;

public sealed class DispatchStateTests
{
    private static readonly Guid Ann = new(1, 0, 0, new byte[8]);
    private static readonly Guid Bob = new(2, 0, 0, new byte[8]);
    private static readonly Guid Cid = new(3, 0, 0, new byte[8]);

    [Fact]
    public void Begin_EnqueuesFirstTicketWithStrikes()
    {
        var step = DispatchState.Begin(strikes: 1);

        Assert.Equal(new TicketCopy(1, 1, IsHedge: false), step.Enqueue);
    }

    [Fact]
    public void Fetch_WhenClaimedByAnotherWorker_ReturnsTaken() =>
        Assert.Equal(ClaimStatus.Taken, Claimed(Ann).Fetch(Bob, isHedge: false).Answer);

    [Fact]
    public void Fetch_BySameWorker_RenewsClaim()
    {
        var again = Claimed(Ann).Fetch(Ann, isHedge: false);

        Assert.Equal(ClaimStatus.Granted, again.Answer);
        Assert.Equal(2, again.Number);
        Assert.Equal(ClaimStatus.Taken, again.State.GaveUp(Ann, number: 1).State.Fetch(Bob, isHedge: false).Answer);
        Assert.Equal(ClaimStatus.Granted, again.State.GaveUp(Ann, number: 2).State.Fetch(Bob, isHedge: false).Answer);
    }

    [Fact]
    public void GaveUp_AfterACopyWasDropped_ReplacesTheTicketOnce()
    {
        var taken = Claimed(Ann).Fetch(Bob, isHedge: false).State.GaveUp(Ann, number: null);
        var duplicate = Claimed(Ann).Started(Ann).Fetch(Ann, isHedge: false).State.GaveUp(Ann, number: null);

        Assert.Equal(new TicketCopy(1, 0, IsHedge: false), taken.Enqueue);
        Assert.Equal(taken.Enqueue, duplicate.Enqueue);
        Assert.Null(taken.State.Fetch(Bob, isHedge: false).State.GaveUp(Bob, number: null).Enqueue);
        Assert.Null(Claimed(Ann).GaveUp(Ann, number: null).Enqueue);
    }

    [Fact]
    public void Fetch_Hedge_IsGrantedToOneOtherWorker()
    {
        var hedged = Claimed(Ann).HedgeDue();

        Assert.Equal(new TicketCopy(1, 0, IsHedge: true), hedged.Enqueue);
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

        var again = second.State.GaveUp(Ann, number: null).State.Fetch(Bob, isHedge: true);

        Assert.Equal(ClaimStatus.Granted, again.Answer);
        Assert.Equal(second.Number + 1, again.Number);
    }

    [Fact]
    public void Overtaken_WhileUnclaimed_EnqueuesOneHedgeAndGrantsOneClaim()
    {
        var waiting = DispatchState.Begin(strikes: 0).State.Stored(new TicketCopy(1, 0, IsHedge: false));

        var step = waiting.Overtaken();

        Assert.Equal(new TicketCopy(1, 0, IsHedge: true), step.Enqueue);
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
        var repeated = DispatchState.Begin(strikes: 0).State.Stored(new TicketCopy(1, 0, IsHedge: false))
            .Overtaken().State;

        var claimed = repeated.Fetch(Ann, isHedge: false).State;

        Assert.Equal(ClaimStatus.Taken, claimed.Fetch(Bob, isHedge: true).Answer);
        Assert.Equal(ClaimStatus.Granted, claimed.GaveUp(Ann, number: null).State.Fetch(Bob, isHedge: true).Answer);
    }

    [Fact]
    public void Overtaken_WhenUnstoredClaimedEndedOrSuspect_EnqueuesNothing()
    {
        var unstored = DispatchState.Begin(strikes: 0).State;
        var suspect = DispatchState.Begin(strikes: 1).State.Stored(new TicketCopy(1, 1, IsHedge: false));

        Assert.Null(unstored.Overtaken().Enqueue);
        Assert.Null(suspect.Overtaken().Enqueue);
        Assert.Null(Claimed(Ann).Overtaken().Enqueue);
        Assert.Null(Claimed(Ann).GaveUp(Ann, number: null).State.ClientDisconnected().Overtaken().Enqueue);
    }

    [Fact]
    public void Delivered_ByOriginalAndHedge_CountsOnce()
    {
        var both = Claimed(Ann).HedgeDue().State.Fetch(Bob, isHedge: true).State;

        var (won, first) = both.Delivered(Bob);
        var (over, late) = won.Delivered(Ann);

        Assert.True(first);
        Assert.False(late);
        Assert.True(over.IsUnclaimed);
        Assert.Equal(ClaimStatus.Gone, over.Fetch(Cid, isHedge: false).Answer);
    }

    [Fact]
    public void WorkerLost_BeforeStart_RetriesImmediatelyWithoutStrike()
    {
        var step = Claimed(Ann).WorkerLost(Ann);

        Assert.Equal(new TicketCopy(2, 0, IsHedge: false), step.Enqueue);
        Assert.False(step.IsStrike);
    }

    [Fact]
    public void WorkerLost_AfterStart_RecordsStrikeBeforeRetry()
    {
        var lost = Claimed(Ann).Started(Ann).WorkerLost(Ann);

        Assert.True(lost.IsStrike);
        Assert.Null(lost.Enqueue);
        Assert.Equal(ClaimStatus.Later, lost.State.Fetch(Bob, isHedge: false).Answer);
        Assert.Equal(new TicketCopy(2, 1, IsHedge: false), lost.State.StrikeCounted(PoisonVerdict.Suspect).Enqueue);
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
        Assert.True(lost.State.HoldsHedge(Bob));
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
        var copy = new TicketCopy(1, 0, IsHedge: false);

        Assert.Null(Claimed(Ann).Rejected(copy).End);
        Assert.Equal(ConversionFailure.QueueFull, DispatchState.Begin(0).State.Rejected(copy).End);
    }

    [Fact]
    public void DeadlinePassed_DistinguishesSlowQueueFromSlowWorkers()
    {
        var fresh = DispatchState.Begin(0).State;

        Assert.Equal(ConversionFailure.QueueUnavailable, fresh.DeadlinePassed().End);
        Assert.Equal(
            ConversionFailure.QueueDeadline, fresh.Stored(new TicketCopy(1, 0, IsHedge: false)).DeadlinePassed().End);
        Assert.Equal(ConversionFailure.QueueDeadline, Claimed(Ann).DeadlinePassed().End);
    }

    [Fact]
    public void Unclaimed_WhenClaimed_DoesNotFail()
    {
        Assert.Null(Claimed(Ann).Unclaimed().End);
        Assert.Equal(
            ConversionFailure.QueueDeadline, Claimed(Ann).GaveUp(Ann, number: null).State.Unclaimed().End);
    }

    [Fact]
    public void Delivered_ByWorkerPresumedLost_IsAcceptedWhileClientWaits()
    {
        var lost = Claimed(Ann).WorkerLost(Ann).State;

        Assert.True(lost.Delivered(Ann).IsTaken);
    }

    private static DispatchState Claimed(Guid worker) =>
        DispatchState.Begin(strikes: 0).State.Fetch(worker, isHedge: false).State;
}
