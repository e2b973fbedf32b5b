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
    private readonly Dispatcher _edge;
    private readonly FirstSightPermit _permit;
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource<ConversionOutcome> _answer =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationToken _stopped;
    private readonly List<Task> _enqueues = [];
    private DispatchState _state;
    private FirstSightEnd _sightEnd = FirstSightEnd.Unknown;
    private int _strikesBefore;
    private int _readers;
    private bool _isTold;
    private bool _closed;

    /// <summary>Creates the conversion. Call <see cref="RunAsync"/> to start it.</summary>
    public OpenConversion(ConversionOrder order, FirstSightPermit permit, Dispatcher edge)
    {
        (Order, _permit, _edge) = (order, permit, edge);
        _stopped = _stop.Token;
        Lane = LaneChoice.Of(order.Header, order.Request.Transform);
        _startedAt = edge.Time.GetTimestamp();
        _deadline = order.Remaining - AnswerTime(order.Remaining);
        _timer = edge.Time.CreateTimer(
            static open => ((OpenConversion)open!).OnTime(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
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
        _edge.Add(this);
        try
        {
            Arm();
            Act(Change(_ => DispatchState.Begin(strikes)), "");
            await using var hangingUp = cancellationToken.UnsafeRegister(
                static (open, gone) => ((OpenConversion)open!).Leave(gone), this);
            return await _answer.Task;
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
            _state = step.State;
            if (step.Answer == FetchAnswer.Granted)
            {
                _readers++;
                if (!_state.IsHedged) _edge.Hedging.Claimed(Lane, _cell, _enqueuedAt);
            }
        }
        _edge.Trace.Fetched(Order.Id, worker, step.Answer);
        if (step.Answer != FetchAnswer.Granted) return new FetchReply(step.Answer);
        PlanHedge();
        return new FetchReply(this, worker, step.Number, Remaining());
    }

    /// <summary>Records that the worker has passed the image to a kernel.</summary>
    public void Started(Guid worker)
    {
        _edge.Trace.Started(Order.Id, worker);
        lock (_lock) _state = _state.Started(worker);
    }

    /// <summary>Records that the worker has released its claim and returned the ticket to the queue.</summary>
    /// <param name="number">The claim to release, or null to release any claim of the worker.</param>
    public void GaveUp(Guid worker, int? number)
    {
        _edge.Trace.Ended(nameof(GaveUp), Order.Id, worker);
        lock (_lock) _state = _state.GaveUp(worker, number);
        RestartWait();
        TidyUp();
    }

    /// <summary>Handles an outcome from a worker.</summary>
    /// <returns>False if no client is waiting, in which case the caller keeps ownership of the image.</returns>
    public bool Deliver(Guid worker, ConversionOutcome outcome)
    {
        bool isTaken, isHedge;
        lock (_lock)
        {
            isHedge = _state.IsHedgeOf(worker);
            (_state, isTaken) = _state.Delivered(worker);
            (_isTold, _sightEnd) = (true, SightEndOf(outcome));
        }
        _edge.Trace.Ended(isTaken ? "Delivered" : "DeliveredLate", Order.Id, worker);
        Learn(worker, outcome);
        if (isTaken)
        {
            if (isHedge) _edge.Metrics.HedgeWon();
            _answer.TrySetResult(outcome with { Timing = Timed(outcome.Timing) });
        }
        TidyUp();
        return isTaken;
    }

    /// <summary>Ends the claim of a worker that returned an invalid outcome, gave up or shut down.</summary>
    public void Abandoned(Guid worker)
    {
        Act(Change(state => state.Abandoned(worker)), "no_outcome");
        TidyUp();
    }

    /// <summary>
    /// Handles a lost worker. Records a strike if one of the worker's kernels was processing the image.
    /// </summary>
    public async Task WorkerLostAsync(WorkerIdentity worker)
    {
        _edge.Trace.Ended("WorkerLost", Order.Id, worker.Instance);
        var step = Change(state => state.WorkerLost(worker.Instance));
        if (step.IsStrike)
        {
            lock (_lock) _sightEnd = FirstSightEnd.Death;
            var verdict = await _edge.Poison.StrikeAsync(Order, worker);
            step = Change(state => state.StrikeCounted(verdict));
        }
        Act(step, "worker_lost");
        TidyUp();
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

    private DispatchStep Change(Func<DispatchState, DispatchStep> happen)
    {
        lock (_lock)
        {
            var step = _edge.Distort(_state, happen(_state));
            _state = step.State;
            return step;
        }
    }

    // Handles a client disconnect. An outcome that arrives at the same time takes precedence over the cancellation.
    private void Leave(CancellationToken gone)
    {
        if (HangUp()) _answer.TrySetCanceled(gone);
    }

    private bool HangUp()
    {
        lock (_lock)
        {
            if (_state.HasEnded) return false;
            _state = _state.HungUp();
            return true;
        }
    }

    private void Act(DispatchStep step, string cause)
    {
        if (step.End is { } failure) Fail(failure);
        if (step.Enqueue is not { } copy) return;
        if (!copy.IsHedge) _edge.Hedging.Sent();
        _edge.Metrics.Enqueued(Lane, copy, cause);
        var enqueue = EnqueueAsync(copy);
        lock (_lock) _enqueues.Add(enqueue);
    }

    private async Task EnqueueAsync(TicketCopy copy)
    {
        try
        {
            var ticket = _edge.Tickets.Write(Order, Lane, copy, Remaining());
            lock (_lock) (_cell, _enqueuedAt) = (ticket.Cell, _edge.Time.GetTimestamp());
            _edge.Trace.Enqueueing(ticket);
            var outcome = await _edge.Queue.EnqueueAsync(ticket, _stopped);
            if (outcome == EnqueueOutcome.Stored) _edge.Trace.Stored(ticket);
            lock (_lock) _storedAt = _edge.Time.GetTimestamp();
            Act(Change(state => After(state, copy, outcome)), "");
            RestartWait();
        }
        catch (OperationCanceledException) when (_stopped.IsCancellationRequested)
        {
            // The request has already been completed or canceled. A worker that leases the ticket will find it gone.
        }
        catch (Exception exception) when (!_answer.TrySetException(exception))
        {
            // Queue errors are passed to the waiting request by the filter, and are ignored once the request has
            // completed.
        }
    }

    private static DispatchStep After(DispatchState state, TicketCopy copy, EnqueueOutcome outcome) =>
        outcome == EnqueueOutcome.Full ? state.Refused(copy) : new DispatchStep(state.Stored(copy));

    private void Fail(ConversionFailure failure)
    {
        if (failure is ConversionFailure.QueueDeadline or ConversionFailure.QueueUnavailable) _edge.Metrics.Expired();
        if (failure is ConversionFailure.Quarantined) _edge.Metrics.RefusedQuarantined();
        _answer.TrySetResult(ConversionOutcome.Of(failure, Dispatcher.ReasonOf(failure), Timed(default)));
    }

    private async Task CloseAsync()
    {
        HangUp();
        // Canceling synchronously is safe, because it only ends enqueue operations, which have no further work to do.
        _stop.Cancel();
        Task[] enqueues;
        bool isRead;
        lock (_lock) (enqueues, isRead) = ([.. _enqueues], _readers > 0);
        await Task.WhenAll(enqueues);
        if (isRead) Order.KeepSource?.Invoke();
        lock (_lock) _closed = true;
        _timer.Change(_edge.Options.AftermathMax, Timeout.InfiniteTimeSpan);
        TidyUp();
    }

    /// <summary>
    /// Ends the first-sight permit once a kernel has produced an outcome. Removes the conversion once no client is
    /// waiting and no worker holds a claim.
    /// </summary>
    private void TidyUp()
    {
        bool isOver;
        FirstSightEnd end;
        lock (_lock)
        {
            isOver = _closed && _state.IsUnclaimed && _state.Striking == 0;
            if (!isOver && !_isTold) return;
            end = _sightEnd;
        }
        if (isOver)
        {
            _edge.Remove(Order.Id);
            Dispose();
        }
        _permit.End(end);
    }
}
