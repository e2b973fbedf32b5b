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
    private readonly Dispatcher _dispatcher;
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
    public OpenConversion(ConversionOrder order, FirstSightPermit permit, Dispatcher edge)
    {
        (Order, _permit, _dispatcher) = (order, permit, edge);
        _stopped = _stop.Token;
        Lane = LaneSelector.SelectLane(order.Header, order.Request.Workload);
        _startedAt = edge.Time.GetTimestamp();
        _deadline = order.Remaining - GetResponseReserve(order.Remaining);
        _timer = edge.Time.CreateTimer(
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
        _dispatcher.Add(this);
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
                if (!_state.IsHedged) _dispatcher.Hedging.RecordClaim(Lane, _cell, _enqueuedAt);
            }
        }
        _dispatcher.Trace.Fetched(Order.Id, worker, step.Answer);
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
            _attempts[worker] = _dispatcher.Poison.DescribeAttempt(Order, worker, _state.Strikes > 0);
        }
        _dispatcher.Trace.Started(Order.Id, worker);
    }

    /// <summary>Records that the worker has released its claim and returned the ticket to the queue.</summary>
    /// <param name="number">The claim to release, or null to release any claim of the worker.</param>
    public void GaveUp(Guid worker, int? number)
    {
        _dispatcher.Trace.Ended(nameof(GaveUp), Order.Id, worker);
        lock (_lock) _state = _state.GaveUp(worker, number);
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
        _dispatcher.Trace.Ended(isTaken ? "Delivered" : "DeliveredLate", Order.Id, worker);
        RecordTimings(worker, outcome);
        if (isTaken)
        {
            if (isHedge) _dispatcher.Metrics.HedgeWon();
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
        _dispatcher.Trace.Ended("WorkerLost", Order.Id, worker.Instance);
        var step = Transition(state => state.WorkerLost(worker.Instance));
        if (step.IsStrike)
        {
            StrikeAttempt attempt;
            lock (_lock) (_sightEnd, attempt) = (FirstSightOutcome.Death, _attempts[worker.Instance]);
            var verdict = await _dispatcher.Poison.StrikeAsync(Order, worker, attempt);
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
            var step = _dispatcher.FaultHook(_state, happen(_state));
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
        if (!copy.IsHedge) _dispatcher.Hedging.RecordSent();
        _dispatcher.Metrics.Enqueued(Lane, copy, cause);
        var enqueue = EnqueueAsync(copy);
        lock (_lock) _enqueues.Add(enqueue);
    }

    private async Task EnqueueAsync(TicketCopy copy)
    {
        try
        {
            var ticket = _dispatcher.Tickets.Write(Order, Lane, copy, Remaining());
            lock (_lock) (_cell, _enqueuedAt) = (ticket.Cell, _dispatcher.Time.GetTimestamp());
            _dispatcher.Trace.Enqueueing(ticket);
            var outcome = await _dispatcher.Queue.EnqueueAsync(ticket, _stopped);
            if (outcome == EnqueueOutcome.Stored) _dispatcher.Trace.Stored(ticket);
            lock (_lock) _storedAt = _dispatcher.Time.GetTimestamp();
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
            _dispatcher.Metrics.Expired();
        if (failure is ConversionFailure.Quarantined) _dispatcher.Metrics.RejectedQuarantined();

        // No worker has reported its timing, so the time since the claim counts as conversion time.
        var timing = WithQueueTime(new(default, IsClaimed ? Now() - _claimedAt : TimeSpan.Zero, Attempts: 0));
        _completion.TrySetResult(ConversionOutcome.From(failure, Dispatcher.GetFailureMessage(failure), timing));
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
        _timer.Change(_dispatcher.Options.AftermathMax, Timeout.InfiniteTimeSpan);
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
            _dispatcher.Remove(Order.Id);
            Dispose();
        }
        _permit.End(end);
    }
}
