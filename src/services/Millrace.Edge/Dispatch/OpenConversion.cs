using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// One conversion in flight. Drives a <see cref="DispatchState"/>, performs its effects, and manages its timers and
/// source image. Thread-safe. Effects run outside the lock.
/// </summary>
internal sealed partial class OpenConversion : IDisposable
{
    private readonly DispatchServices _services;
    private readonly Action _onEnded;
    private readonly FirstSightPermit _permit;
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource<ConversionOutcome> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationToken _stopped;
    private readonly List<Task> _enqueues = [];
    private readonly Dictionary<Guid, StrikeAttempt> _attempts = [];
    private DispatchState _state;
    private FirstSightOutcome _sightEnd = FirstSightOutcome.Unknown;
    private int _strikesBefore;
    private int _readers;
    private bool _hasOutcome;
    private bool _closed;

    /// <summary>Creates the conversion. Call <see cref="RunAsync"/> to start it.</summary>
    /// <param name="onEnded">Called when workers no longer need to reach the conversion.</param>
    public OpenConversion(ConversionOrder order, FirstSightPermit permit, DispatchServices services, Action onEnded)
    {
        (Order, _permit, _services, _onEnded) = (order, permit, services, onEnded);
        _stopped = _stop.Token;
        Lane = LaneSelector.SelectLane(order.Header, order.Request.Workload);
        _startedAt = services.Time.GetTimestamp();
        _deadline = order.Remaining - GetResponseReserve(order.Remaining);
        _timer = services.Time.CreateTimer(
            static open => ((OpenConversion)open!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The requested conversion.</summary>
    public ConversionOrder Order { get; }

    /// <summary>The lane in which the tickets are enqueued.</summary>
    public Lane Lane { get; }

    /// <summary>Whether a worker holds a claim.</summary>
    public bool IsClaimed
    {
        get
        {
            lock (_lock) return !_state.IsUnclaimed;
        }
    }

    /// <summary>Enqueues the conversion and waits for its outcome.</summary>
    /// <param name="strikes">The number of earlier crashes attributed to the image.</param>
    /// <param name="cancellationToken">Signals that the client has disconnected. Later fetches are then denied.</param>
    public async Task<ConversionOutcome> RunAsync(int strikes, CancellationToken cancellationToken)
    {
        _strikesBefore = strikes;
        try
        {
            ArmTimer();
            ApplyEffects(Transition(_ => DispatchState.Begin(strikes)), "");
            await using var hangingUp = cancellationToken.UnsafeRegister(
                static (open, gone) => ((OpenConversion)open!).OnClientDisconnected(gone), this);
            return await _completion.Task;
        }
        finally
        {
            await CloseAsync();
        }
    }

    /// <summary>Handles a worker's request for the source image.</summary>
    public FetchReply Fetch(Guid worker, bool isHedge)
    {
        FetchStep step;
        lock (_lock)
        {
            step = _state.Fetch(worker, isHedge);
            if (_state.IsUnclaimed) _claimedAt = Now();
            _state = step.State;
            if (step.Answer == ClaimStatus.Granted)
            {
                _readers++;
                if (!_state.IsHedged) _services.Hedging.RecordClaim(Lane, _cell, _enqueuedAt);
            }
        }
        _services.Trace.Fetched(Order.Id, worker, step.Answer);
        if (step.Answer != ClaimStatus.Granted) return new FetchReply(step.Answer);
        ScheduleHedge();
        return new FetchReply(this, worker, step.Number, Remaining());
    }

    /// <summary>Records that the worker has passed the image to a kernel.</summary>
    public void Started(Guid worker)
    {
        lock (_lock)
        {
            _state = _state.Started(worker);
            _attempts[worker] = _services.Poison.DescribeAttempt(Order, worker, _state.Strikes > 0);
        }
        _services.Trace.Started(Order.Id, worker);
    }

    /// <inheritdoc cref="DispatchState.GaveUp"/>
    public void GaveUp(Guid worker, int? number)
    {
        _services.Trace.Ended(nameof(GaveUp), Order.Id, worker);
        ApplyEffects(Transition(state => state.GaveUp(worker, number)), "no_outcome");
        RestartWait();
        CleanUp();
    }

    /// <summary>Handles an outcome from a worker.</summary>
    /// <returns>False if no client is waiting, in which case the caller keeps ownership of the image.</returns>
    public bool Deliver(Guid worker, ConversionOutcome outcome)
    {
        bool isTaken, isHedge;
        lock (_lock)
        {
            isHedge = _state.HoldsHedge(worker);
            (_state, isTaken) = _state.Delivered(worker);
            (_hasOutcome, _sightEnd) = (true, GetFirstSightResult(outcome));
        }
        _services.Trace.Ended(isTaken ? "Delivered" : "DeliveredLate", Order.Id, worker);
        RecordTimings(worker, outcome);
        if (isTaken)
        {
            if (isHedge) _services.Metrics.HedgeWon();
            _completion.TrySetResult(outcome with { Timing = WithQueueTime(outcome.Timing) });
        }
        CleanUp();
        return isTaken;
    }

    /// <summary>Ends the claim of a worker that returned an invalid outcome, gave up or shut down.</summary>
    public void Abandoned(Guid worker)
    {
        ApplyEffects(Transition(state => state.Abandoned(worker)), "no_outcome");
        CleanUp();
    }

    /// <summary>
    /// Handles a lost worker. Records a crash against the image if one of the worker's kernels was processing it.
    /// </summary>
    public async Task WorkerLostAsync(WorkerIdentity worker)
    {
        _services.Trace.Ended("WorkerLost", Order.Id, worker.Instance);
        var step = Transition(state => state.WorkerLost(worker.Instance));
        if (step.IsStrike)
        {
            StrikeAttempt attempt;
            lock (_lock) (_sightEnd, attempt) = (FirstSightOutcome.Death, _attempts[worker.Instance]);
            var verdict = await _services.Poison.StrikeAsync(Order, worker, attempt);
            step = Transition(state => state.StrikeCounted(verdict));
        }
        ApplyEffects(step, "worker_lost");
        CleanUp();
    }

    /// <summary>Records that a worker has finished reading the source image.</summary>
    internal void EndReading()
    {
        lock (_lock) _readers--;
    }

    public void Dispose()
    {
        _timer.Dispose();
        _stop.Dispose();
    }

    private DispatchStep Transition(Func<DispatchState, DispatchStep> happen)
    {
        lock (_lock)
        {
            var step = _services.FaultHook(_state, happen(_state));
            _state = step.State;
            return step;
        }
    }

    // Handles a client disconnect. An outcome that arrives at the same time takes precedence over the cancellation.
    private void OnClientDisconnected(CancellationToken gone)
    {
        if (TryMarkDisconnected()) _completion.TrySetCanceled(gone);
    }

    private bool TryMarkDisconnected()
    {
        lock (_lock)
        {
            if (_state.HasEnded) return false;
            _state = _state.ClientDisconnected();
            return true;
        }
    }

    private void ApplyEffects(DispatchStep step, string cause)
    {
        if (step.End is { } failure) Fail(failure);
        if (step.Enqueue is not { } copy) return;
        if (!copy.IsHedge) _services.Hedging.RecordSent();
        _services.Metrics.Enqueued(Lane, copy, cause);
        var enqueue = EnqueueAsync(copy);
        lock (_lock) _enqueues.Add(enqueue);
    }

    private async Task EnqueueAsync(TicketCopy copy)
    {
        try
        {
            var ticket = _services.Tickets.Write(Order, Lane, copy, Remaining());
            lock (_lock) (_cell, _enqueuedAt) = (ticket.Cell, _services.Time.GetTimestamp());
            _services.Trace.Enqueueing(ticket);
            var outcome = await _services.Queue.EnqueueAsync(ticket, _stopped);
            if (outcome == EnqueueOutcome.Stored) _services.Trace.Stored(ticket);
            lock (_lock) _storedAt = _services.Time.GetTimestamp();
            ApplyEffects(Transition(state => GetStepAfterEnqueue(state, copy, outcome)), "");
            RestartWait();
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            // The request has already completed or been canceled. A worker that leases the ticket is told that the
            // conversion no longer exists.
        }
        catch (Exception exception) when (!_completion.TrySetException(exception))
        {
            // The exception filter passes queue errors to the waiting request. This block runs only if the request has
            // already completed, so the error is ignored.
        }
    }

    private static DispatchStep GetStepAfterEnqueue(DispatchState state, TicketCopy copy, EnqueueOutcome outcome) =>
        outcome == EnqueueOutcome.Full ? state.Rejected(copy) : new DispatchStep(state.Stored(copy));

    private void Fail(ConversionFailure failure)
    {
        if (failure is ConversionFailure.QueueDeadline or ConversionFailure.QueueUnavailable)
            _services.Metrics.Expired();
        if (failure is ConversionFailure.Quarantined) _services.Metrics.RejectedQuarantined();

        // No worker has reported its timing, so the time since the claim counts as conversion time.
        var timing = WithQueueTime(new(default, IsClaimed ? Now() - _claimedAt : TimeSpan.Zero, Attempts: 0));
        _completion.TrySetResult(DispatchFailures.Create(failure, timing));
    }

    private async Task CloseAsync()
    {
        TryMarkDisconnected();
        // Canceling synchronously is safe, because it only ends enqueue operations, which have no further work to do.
        _stop.Cancel();
        Task[] enqueues;
        bool isRead;
        lock (_lock) (enqueues, isRead) = ([.. _enqueues], _readers > 0);
        await Task.WhenAll(enqueues);
        if (isRead) Order.KeepSource?.Invoke();
        lock (_lock) _closed = true;
        _timer.Change(_services.Options.AftermathMax, Timeout.InfiniteTimeSpan);
        CleanUp();
    }

    /// <summary>
    /// Releases requests that wait for this image's first conversion once a kernel has produced an outcome. Removes the
    /// conversion once no client is waiting and no worker holds a claim.
    /// </summary>
    private void CleanUp()
    {
        bool isOver;
        FirstSightOutcome end;
        lock (_lock)
        {
            isOver = _closed && _state.IsUnclaimed && _state.PendingStrikes == 0;
            if (!isOver && !_hasOutcome) return;
            end = _sightEnd;
        }
        if (isOver)
        {
            _onEnded();
            Dispose();
        }
        _permit.End(end);
    }
}
