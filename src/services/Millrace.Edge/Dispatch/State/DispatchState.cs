using Millrace.Core.Poison;
using Millrace.Core.WorkerProtocol;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// The immutable state machine of one conversion at its edge, which decides which worker processes the conversion. Each
/// method handles one event and returns the new state and its effects. A worker claims the conversion by fetching the
/// source. At most one worker holds a claim, or two while the conversion is hedged. After the conversion has ended,
/// events only update the claims. Times are measured from the start of the conversion.
/// </summary>
internal readonly record struct DispatchState
{
    /// <summary>The maximum number of attempts. Hedges and replacements of lost tickets are not attempts.</summary>
    public const int AttemptsMax = 3;

    private static readonly TimeSpan Never = TimeSpan.MaxValue;
    private static readonly TimeSpan ResponseReserveMax = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan UnhealthyRecheck = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan DeferralMax = TimeSpan.FromSeconds(1);

    private readonly DispatchTimeouts _timeouts;

    /// <summary>Creates the state before <see cref="Begin"/>.</summary>
    /// <param name="remaining">The client's timeout, of which a part is reserved for sending the response.</param>
    public DispatchState(DispatchTimeouts timeouts, TimeSpan remaining)
    {
        _timeouts = timeouts;
        Deadline = remaining - Min(remaining / 10, ResponseReserveMax);
        (CheckAt, WaitEndsAt, HedgeAt, ForgetAt) = (timeouts.HedgeMin, Never, Never, Never);
    }

    /// <summary>The attempt number of the latest ticket, starting at 1.</summary>
    public int Attempt { get; private init; }

    /// <summary>The number of crashes attributed to the image that this edge knows about.</summary>
    public int Strikes { get; private init; }

    /// <summary>Whether a hedge or a repeat has been sent.</summary>
    public bool IsHedged => Hedging != HedgePhase.Unused;

    /// <summary>Whether the client has received a response or disconnected.</summary>
    public bool HasEnded => Phase != DispatchPhase.Open;

    /// <summary>The number of strikes being written to the ledger. No worker can fetch the image meanwhile.</summary>
    public int PendingStrikes { get; private init; }

    /// <summary>The first claim, or null if no worker holds a claim.</summary>
    public Claim? First { get; private init; }

    /// <summary>The second claim, or null unless the conversion is hedged.</summary>
    public Claim? Second { get; private init; }

    /// <summary>The number of granted fetches that are still reading the source image.</summary>
    public int Readers { get; private init; }

    public bool IsUnclaimed => First is null;

    /// <summary>Whether workers no longer need to reach the conversion.</summary>
    public bool IsOver => Phase == DispatchPhase.Forgotten || (HasEnded && IsUnclaimed && PendingStrikes == 0);

    /// <summary>Whether the image is safe to decode, or null while a worker may still show that.</summary>
    public FirstSightOutcome? Sight => Phase == DispatchPhase.Delivered || IsOver ? Evidence : null;

    /// <summary>When <see cref="Tick"/> is due, or <see cref="TimeSpan.MaxValue"/>. Early ticks are harmless.</summary>
    public TimeSpan NextTick => IsOver ? Never
        : HasEnded ? ForgetAt
        : Min(Deadline, IsIdle ? Min(CheckAt, WaitEndsAt) : HedgeAt);

    private DispatchPhase Phase { get; init; }

    private TicketPhase Ticket { get; init; }

    private HedgePhase Hedging { get; init; }

    private TimeSpan Deadline { get; }

    // An unclaimed ticket is checked repeatedly, to notice outages and later tickets that overtake it.
    private TimeSpan CheckAt { get; init; }

    private TimeSpan WaitEndsAt { get; init; }

    private TimeSpan HedgeAt { get; init; }

    private TimeSpan ForgetAt { get; init; }

    private TimeSpan ClaimedAt { get; init; }

    // The worker whose result was invalid. It would probably fail again, so its fetches are deferred.
    private (Guid Worker, TimeSpan Until) Deferred { get; init; }

    private bool IsWaitExtended { get; init; }

    private FirstSightOutcome Evidence { get; init; }

    private int Claims { get; init; }

    private bool IsStored => Ticket != TicketPhase.Sending;

    private bool IsIdle => !HasEnded && IsUnclaimed && PendingStrikes == 0;

    private bool MayClaimTwice => Hedging != HedgePhase.Repeated && First is { IsHedge: false } && Second is null;

    /// <summary>Returns the time until the deadline, at least zero.</summary>
    public TimeSpan GetRemaining(TimeSpan now) => Max(Deadline - now, TimeSpan.Zero);

    /// <summary>Returns the timing of a request that ends now. Any time outside a kernel counts as queued.</summary>
    /// <param name="reported">The worker's timing. If null, the time since the claim counts as conversion time.</param>
    public ConversionTiming GetTiming(TimeSpan now, ConversionTiming? reported = null)
    {
        var timing = reported ?? new(default, IsUnclaimed ? TimeSpan.Zero : now - ClaimedAt, Attempts: 0);
        return timing with { Queued = Max(now - timing.Converted, TimeSpan.Zero) };
    }

    /// <summary>Enqueues the first ticket.</summary>
    /// <param name="strikes">The number of earlier crashes attributed to the image.</param>
    public DispatchStep Begin(int strikes) => (this with { Strikes = strikes }).Enqueue(1, TicketCause.First);

    /// <summary>Records that the queue has stored a ticket.</summary>
    public DispatchStep Stored(TicketCopy copy, TimeSpan now)
    {
        var stored = IsLatest(copy) ? Reach(TicketPhase.Stored) : this;
        return new(stored.RestartWait(now));
    }

    /// <summary>Handles a ticket that was rejected because the queue is full.</summary>
    public DispatchStep Rejected(TicketCopy copy) =>
        IsLatest(copy) && IsIdle ? End(ConversionFailure.QueueFull) : new(this);

    /// <summary>Handles a worker's request for the source image.</summary>
    /// <param name="isHedge">Whether the worker leased the hedge ticket.</param>
    /// <param name="hedgeAt">When the conversion counts as slow, or null if it must not be hedged.</param>
    public DispatchStep Fetch(Guid worker, bool isHedge, TimeSpan now, TimeSpan? hedgeAt = null)
    {
        if (HasEnded) return new(this) { Answer = ClaimStatus.Gone };
        if (MustWait(worker, now)) return new(this) { Answer = ClaimStatus.Later };
        if (FindClaim(worker) is { } own) return Renew(own, isHedge);
        var claim = new Claim(worker, Claims + 1, isHedge);
        if (!IsUnclaimed) return isHedge && MayClaimTwice ? (this with { Second = claim }).Grant(claim) : Taken();

        // A conversion that waited a long time in the queue still gets the minimum delay with its worker.
        var due = Max(hedgeAt ?? Never, now + _timeouts.HedgeMin);
        return (this with { First = claim, ClaimedAt = now, HedgeAt = due }).Grant(claim);
    }

    /// <summary>Records that a granted fetch has finished reading the source image.</summary>
    public DispatchStep SourceRead() => new(this with { Readers = Readers - 1 });

    /// <summary>Records that the worker has passed the image to a kernel.</summary>
    public DispatchStep Started(Guid worker, StrikeAttempt attempt) =>
        new(FindClaim(worker) is { } claim ? With(claim with { Started = attempt }) : this);

    /// <summary>Releases the claim of a worker that requeues its ticket. Replaces a ticket that may be lost.</summary>
    /// <param name="number">
    /// The claim to release after an interrupted fetch response, or null to release any claim of the worker.
    /// </param>
    public DispatchStep GaveUp(Guid worker, int? number, TimeSpan now)
    {
        if (FindClaim(worker) is not { } claim || (number ?? claim.Number) != claim.Number)
            return new(RestartWait(now));
        var released = Without(worker).RestartWait(now);
        var mayBeLost = Ticket == TicketPhase.Dropped && released.IsIdle;
        return mayBeLost ? released.Enqueue(Attempt, TicketCause.NoOutcome) : new(released);
    }

    /// <summary>
    /// Handles an outcome from a worker. The first outcome is accepted even if the worker's claim has ended, because
    /// the client is still waiting.
    /// </summary>
    public DispatchStep Delivered(Guid worker, ConversionOutcome outcome) =>
        new(Without(worker).Reach(DispatchPhase.Delivered) with { Evidence = Judge(outcome) })
        {
            IsTaken = !HasEnded,
            Claim = FindClaim(worker),
        };

    /// <summary>
    /// Handles the loss of a worker's session. If the worker had started the conversion, a crash is recorded against
    /// the image before the conversion is retried.
    /// </summary>
    public DispatchStep WorkerLost(Guid worker) => FindClaim(worker) switch
    {
        null => new(this),
        { Started: null } => Without(worker).Retry(TicketCause.WorkerLost),
        { Started: var attempt } =>
            new(Without(worker) with { PendingStrikes = PendingStrikes + 1, Evidence = FirstSightOutcome.Death })
            {
                Strike = attempt,
            },
    };

    /// <summary>Ends the claim of a worker that gave up or shut down, and retries the conversion.</summary>
    public DispatchStep Abandoned(Guid worker) =>
        FindClaim(worker) is null ? new(this) : Without(worker).Retry(TicketCause.NoOutcome);

    /// <summary>Ends the claim of a worker whose result is invalid, and retries on another worker.</summary>
    public DispatchStep InvalidResult(Guid worker, TimeSpan now) =>
        (this with { Deferred = (worker, now + DeferralMax) }).Abandoned(worker);

    /// <summary>Counts a crash against the image, whether or not it could be written to the poison ledger.</summary>
    /// <param name="verdict">The image's current status in the poison ledger.</param>
    public DispatchStep StrikeCounted(PoisonVerdict verdict)
    {
        var counted = this with { PendingStrikes = PendingStrikes - 1, Strikes = Strikes + 1 };
        return verdict switch
        {
            PoisonVerdict.Quarantined when !HasEnded => counted.End(ConversionFailure.Quarantined),
            PoisonVerdict.Held when counted.IsIdle => counted.End(ConversionFailure.WorkerLost),
            _ => counted.Retry(TicketCause.WorkerLost),
        };
    }

    /// <summary>Records that the client no longer waits, and limits how long the remaining claims are kept.</summary>
    public DispatchStep Closed(TimeSpan now) =>
        new(Reach(DispatchPhase.Ended) with { ForgetAt = now + _timeouts.AftermathMax }) { IsTaken = !HasEnded };

    /// <summary>Handles the timeouts that have expired.</summary>
    public DispatchStep Tick(TimeSpan now, DispatchConditions region)
    {
        if (HasEnded) return new(now >= ForgetAt ? Reach(DispatchPhase.Forgotten) : this);
        if (now >= Deadline)
            return End(IsIdle && !IsStored ? ConversionFailure.QueueUnavailable : ConversionFailure.QueueDeadline);
        if (!IsIdle) return now >= HedgeAt ? (this with { HedgeAt = Never }).Hedge(region) : new(this);
        if (now >= WaitEndsAt) return ExtendWait(now, region);
        return now >= CheckAt ? (this with { CheckAt = now + _timeouts.HedgeMin }).Repeat(region) : new(this);
    }

    private DispatchStep Hedge(DispatchConditions region) =>
        region.MayHedge && !IsHedged && !IsUnclaimed && PendingStrikes == 0
            ? Duplicate(HedgePhase.Hedged, TicketCause.Slow)
            : new(this);

    // An image with strikes is expected to be late, because its worker waits for a quarantine kernel before the fetch.
    private DispatchStep Repeat(DispatchConditions region) => region.MayRepeat && IsStored && !IsHedged && Strikes == 0
        ? Duplicate(HedgePhase.Repeated, TicketCause.Overtaken)
        : new(this);

    private DispatchStep ExtendWait(TimeSpan now, DispatchConditions region)
    {
        if (region.IsCellDown) return new(this with { WaitEndsAt = now + UnhealthyRecheck });
        if (IsWaitExtended || !(region.LostWorker || region.SawOutage)) return End(ConversionFailure.QueueDeadline);

        // A hung worker holds its tickets for up to three heartbeat intervals of the broker. A hung broker node delays
        // even healthy cells for two intervals, if their consumers are connected to that node.
        var extension = region.LostWorker ? _timeouts.QueueTimeout : _timeouts.QueueTimeout / 2;
        return new(this with { IsWaitExtended = true, WaitEndsAt = now + extension });
    }

    private DispatchState RestartWait(TimeSpan now) =>
        IsStored ? this with { WaitEndsAt = now + _timeouts.QueueTimeout, CheckAt = now + _timeouts.HedgeMin } : this;

    // A success that follows a crash does not prove that the image is safe.
    private FirstSightOutcome Judge(ConversionOutcome outcome)
    {
        var isDeath = outcome.Failure?.Kind() is FailureKind.Death or FailureKind.Quarantine
            || outcome.Failure == ConversionFailure.WorkerLost || outcome.Timing.Attempts > 1;
        if (isDeath || Evidence == FirstSightOutcome.Death) return FirstSightOutcome.Death;
        return outcome.Timing.Attempts == 1 ? FirstSightOutcome.Harmless : FirstSightOutcome.Unknown;
    }

    private bool MustWait(Guid worker, TimeSpan now) =>
        PendingStrikes > 0 || (worker == Deferred.Worker && now < Deferred.Until);

    private bool IsLatest(TicketCopy copy) => !copy.IsHedge && copy.Attempt == Attempt;

    private DispatchStep End(ConversionFailure failure) => new(Reach(DispatchPhase.Ended)) { End = failure };

    private DispatchStep Retry(TicketCause cause) => !IsIdle ? new(this)
        : Attempt >= AttemptsMax ? End(ConversionFailure.WorkerLost)
        : Enqueue(Attempt + 1, cause);

    private DispatchStep Enqueue(int attempt, TicketCause cause) =>
        new(this with { Attempt = attempt, Ticket = TicketPhase.Sending, WaitEndsAt = Never })
        {
            Enqueue = new(attempt, Strikes, cause),
        };

    private DispatchStep Duplicate(HedgePhase phase, TicketCause cause) =>
        new(this with { Hedging = phase }) { Enqueue = new(Attempt, Strikes, cause) };

    private DispatchStep Taken() => new(Reach(TicketPhase.Dropped)) { Answer = ClaimStatus.Taken };

    // A worker that already holds a claim has no use for the other ticket. If it fetches the same ticket again, either
    // the earlier response was lost, or it drops the copy of a ticket that it is already converting.
    private DispatchStep Renew(Claim own, bool isHedge)
    {
        if (isHedge != own.IsHedge) return Taken();
        var renewed = own with { Number = Claims + 1 };
        var state = own.Started is null ? this : Reach(TicketPhase.Dropped);
        return state.With(renewed).Grant(renewed);
    }

    // A ticket that was fetched must have been stored, even if the queue has not confirmed it yet.
    private DispatchStep Grant(Claim claim) =>
        new(Reach(TicketPhase.Stored) with { Claims = claim.Number, Readers = Readers + 1 })
        {
            Answer = ClaimStatus.Granted,
            Claim = claim,
        };

    private DispatchState Reach(DispatchPhase phase) => phase > Phase ? this with { Phase = phase } : this;

    private DispatchState Reach(TicketPhase phase) => phase > Ticket ? this with { Ticket = phase } : this;

    private Claim? FindClaim(Guid worker) =>
        First?.Worker == worker ? First : Second?.Worker == worker ? Second : null;

    private DispatchState With(Claim claim) =>
        First?.Worker == claim.Worker ? this with { First = claim } : this with { Second = claim };

    private DispatchState Without(Guid worker)
    {
        if (First?.Worker == worker) return this with { First = Second, Second = null };
        return Second?.Worker == worker ? this with { Second = null } : this;
    }

    private static TimeSpan Min(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
