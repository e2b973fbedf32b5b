using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// The immutable state machine of one conversion at its edge, which decides which worker processes the conversion. Each
/// method handles one event and returns the new state and its effects. A worker claims the conversion by fetching the
/// source. At most one worker holds a claim, or two while the conversion is hedged. After the conversion has ended,
/// events only update the claims.
/// </summary>
public readonly record struct DispatchState
{
    /// <summary>The maximum number of attempts. Hedges and replacements of lost tickets are not attempts.</summary>
    public const int AttemptsMax = 3;

    /// <summary>The attempt number of the latest ticket, starting at 1, or 0 before <see cref="Begin"/>.</summary>
    public int Attempt { get; private init; }

    /// <summary>The number of crashes attributed to the image that this edge knows about.</summary>
    public int Strikes { get; private init; }

    /// <summary>Whether a hedge ticket has been sent.</summary>
    public bool IsHedged { get; private init; }

    /// <summary>Whether the queue has stored the latest ticket.</summary>
    public bool IsStored { get; private init; }

    /// <summary>Whether the client has received a response or disconnected.</summary>
    public bool HasEnded { get; private init; }

    /// <summary>
    /// The number of crash records being written to the poison ledger. No worker can fetch the image until the writes
    /// finish.
    /// </summary>
    public int PendingStrikes { get; private init; }

    /// <summary>The first claim, or null if no worker holds a claim.</summary>
    public Claim? First { get; private init; }

    /// <summary>The second claim, or null unless the conversion is hedged.</summary>
    public Claim? Second { get; private init; }

    /// <summary>Whether the hedge ticket only replaces a delayed ticket, and so grants no second claim.</summary>
    private bool IsRepeated { get; init; }

    /// <summary>
    /// Whether a worker has dropped a ticket as a duplicate. That ticket may have been the last one: the queue
    /// redelivers the ticket of a worker that loses its connection, and that worker can then no longer requeue it.
    /// </summary>
    private bool HasDroppedTicket { get; init; }

    private int Claims { get; init; }

    /// <summary>Whether no worker holds a claim.</summary>
    public bool IsUnclaimed => First is null && Second is null;

    /// <summary>
    /// Whether the conversion can be hedged: exactly one worker holds a claim and no hedge has been sent.
    /// </summary>
    public bool MayHedge => !HasEnded && !IsHedged && PendingStrikes == 0 && First is not null && Second is null;

    /// <summary>
    /// Whether a stored but unclaimed ticket can be duplicated. This requires that no duplicate has been sent yet and
    /// that the image has no recorded crashes. For an image with crashes, a delay is normal, because the worker waits
    /// for a quarantine kernel before claiming the ticket.
    /// </summary>
    public bool MayRepeat => IsStored && IsIdle && !IsHedged && Strikes == 0;

    /// <summary>Returns whether the worker claimed the conversion through the hedge ticket.</summary>
    public bool HoldsHedge(Guid worker) => FindClaim(worker)?.IsHedge ?? false;

    /// <summary>Starts a conversion and enqueues its first ticket.</summary>
    /// <param name="strikes">The number of earlier crashes attributed to the image.</param>
    public static DispatchStep Begin(int strikes)
    {
        var state = new DispatchState { Attempt = 1, Strikes = strikes };
        return new DispatchStep(state) { Enqueue = state.Copy(isHedge: false) };
    }

    /// <summary>Records that the queue has stored a ticket.</summary>
    public DispatchState Stored(TicketCopy copy) => IsLatest(copy) ? this with { IsStored = true } : this;

    /// <summary>Handles a ticket that was rejected because the queue is full.</summary>
    public DispatchStep Rejected(TicketCopy copy) =>
        IsLatest(copy) && IsIdle ? End(ConversionFailure.QueueFull) : new DispatchStep(this);

    /// <summary>Handles a worker's request for the source image.</summary>
    /// <param name="worker">The instance ID of a worker that has an open session.</param>
    /// <param name="isHedge">Whether the worker leased the hedge ticket.</param>
    public FetchStep Fetch(Guid worker, bool isHedge)
    {
        if (HasEnded) return new FetchStep(this, ClaimStatus.Gone, 0);
        if (PendingStrikes > 0) return new FetchStep(this, ClaimStatus.Later, 0);
        // A worker that already holds a claim has no use for the other ticket. If it fetches the same ticket again, the
        // response to its earlier fetch was lost.
        if (FindClaim(worker) is { } own) return isHedge == own.IsHedge ? Grant(own) : Taken();
        return First is null || (isHedge && MayClaimTwice) ? Grant(worker, isHedge) : Taken();
    }

    /// <summary>Records that the worker has passed the image to a kernel.</summary>
    public DispatchState Started(Guid worker) =>
        FindClaim(worker) is { } claim ? With(claim with { HasStarted = true }) : this;

    /// <summary>Releases the claim of a worker that requeues its ticket. Replaces a ticket that may be lost.</summary>
    /// <param name="number">
    /// The claim to release after an interrupted fetch response, or null to release any claim of the worker.
    /// </param>
    public DispatchStep GaveUp(Guid worker, int? number)
    {
        if (FindClaim(worker) is not { } claim || (number ?? claim.Number) != claim.Number) return new(this);
        var released = Without(worker);
        return HasDroppedTicket && released.IsIdle ? released.Enqueue(Attempt) : new(released);
    }

    /// <summary>
    /// Handles an outcome from a worker. The first outcome is accepted even if the worker's claim has ended, because
    /// the client is still waiting.
    /// </summary>
    /// <returns>The new state, and whether the outcome becomes the response to the client.</returns>
    public (DispatchState State, bool IsTaken) Delivered(Guid worker)
    {
        var without = Without(worker);
        return HasEnded ? (without, false) : (without with { HasEnded = true }, true);
    }

    /// <summary>
    /// Handles the loss of a worker's session. If the worker had started the conversion, a crash is recorded against
    /// the image before the conversion is retried.
    /// </summary>
    public DispatchStep WorkerLost(Guid worker)
    {
        if (FindClaim(worker) is not { } claim) return new DispatchStep(this);
        var without = Without(worker);
        return claim.HasStarted
            ? new DispatchStep(without with { PendingStrikes = PendingStrikes + 1 }) { IsStrike = true }
            : without.Retry();
    }

    /// <summary>
    /// Ends the claim of a worker that returned an invalid outcome, gave up or shut down, and retries the conversion.
    /// </summary>
    public DispatchStep Abandoned(Guid worker) =>
        FindClaim(worker) is null ? new DispatchStep(this) : Without(worker).Retry();

    /// <summary>
    /// Counts a crash against the image, whether or not the crash could be written to the poison ledger.
    /// </summary>
    /// <param name="verdict">The image's current status in the poison ledger.</param>
    public DispatchStep StrikeCounted(PoisonVerdict verdict)
    {
        var counted = this with { PendingStrikes = PendingStrikes - 1, Strikes = Strikes + 1 };
        return verdict switch
        {
            PoisonVerdict.Quarantined when !HasEnded => counted.End(ConversionFailure.Quarantined),
            PoisonVerdict.Held when counted.IsIdle => counted.End(ConversionFailure.WorkerLost),
            _ => counted.Retry(),
        };
    }

    /// <summary>Sends a hedge ticket because the hedge delay has elapsed without a result.</summary>
    public DispatchStep HedgeDue() => Hedge(MayHedge);

    /// <summary>
    /// Sends a hedge ticket because the stored ticket is delayed: later tickets have been claimed but this one has not.
    /// The first worker to claim either ticket gets the conversion.
    /// </summary>
    public DispatchStep Overtaken() =>
        MayRepeat ? (this with { IsRepeated = true }).Hedge(mayBe: true) : new DispatchStep(this);

    /// <summary>Fails the conversion if its stored ticket was not claimed within the maximum wait time.</summary>
    public DispatchStep Unclaimed() =>
        IsStored && IsIdle ? End(ConversionFailure.QueueDeadline) : new DispatchStep(this);

    /// <summary>Fails the conversion because the client's deadline has passed.</summary>
    public DispatchStep DeadlinePassed()
    {
        if (HasEnded) return new DispatchStep(this);
        var neverStored = !IsStored && IsUnclaimed && PendingStrikes == 0;
        return End(neverStored ? ConversionFailure.QueueUnavailable : ConversionFailure.QueueDeadline);
    }

    /// <summary>Records that the client has disconnected.</summary>
    public DispatchState ClientDisconnected() => this with { HasEnded = true };

    private bool IsIdle => !HasEnded && IsUnclaimed && PendingStrikes == 0;

    private bool MayClaimTwice => !IsRepeated && First is { IsHedge: false } && Second is null;

    private bool IsLatest(TicketCopy copy) => !copy.IsHedge && copy.Attempt == Attempt;

    private TicketCopy Copy(bool isHedge) => new(Attempt, Strikes, isHedge);

    private DispatchStep Hedge(bool mayBe) => mayBe
        ? new DispatchStep(this with { IsHedged = true }) { Enqueue = Copy(isHedge: true) }
        : new DispatchStep(this);

    private DispatchStep End(ConversionFailure failure) =>
        new(this with { HasEnded = true }) { End = failure };

    private DispatchStep Retry()
    {
        if (!IsIdle) return new DispatchStep(this);
        return Attempt >= AttemptsMax ? End(ConversionFailure.WorkerLost) : Enqueue(Attempt + 1);
    }

    private DispatchStep Enqueue(int attempt)
    {
        var next = this with { Attempt = attempt, IsStored = false, HasDroppedTicket = false };
        return new DispatchStep(next) { Enqueue = next.Copy(isHedge: false) };
    }

    private FetchStep Taken() => new(this with { HasDroppedTicket = true }, ClaimStatus.Taken, 0);

    private FetchStep Grant(Claim own)
    {
        var renewed = own with { Number = Claims + 1 };
        // A worker drops the copy of a ticket that it is already converting.
        var next = With(renewed) with { HasDroppedTicket = HasDroppedTicket || own.HasStarted };
        return new FetchStep(next with { Claims = renewed.Number }, ClaimStatus.Granted, renewed.Number);
    }

    private FetchStep Grant(Guid worker, bool isHedge)
    {
        var claim = new Claim(worker, Claims + 1, isHedge, HasStarted: false);
        var claimed = First is null ? this with { First = claim } : this with { Second = claim };
        // A ticket that was fetched must have been stored, even if the queue has not confirmed it yet.
        return new FetchStep(
            claimed with { Claims = claim.Number, IsStored = true }, ClaimStatus.Granted, claim.Number);
    }

    private Claim? FindClaim(Guid worker) =>
        First?.Worker == worker ? First : Second?.Worker == worker ? Second : null;

    private DispatchState With(Claim claim) =>
        First?.Worker == claim.Worker ? this with { First = claim } : this with { Second = claim };

    private DispatchState Without(Guid worker)
    {
        if (First?.Worker == worker) return this with { First = Second, Second = null };
        return Second?.Worker == worker ? this with { Second = null } : this;
    }
}
