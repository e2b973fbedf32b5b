using System.Diagnostics.CodeAnalysis;
using Millrace.Core.Poison;
using Millrace.Core.Tickets;
using Millrace.Core.WorkerProtocol;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// One conversion in flight. Passes events and timer ticks to a <see cref="DispatchState"/>, and performs the resulting
/// effects outside the lock. Thread-safe.
/// </summary>
internal sealed class OpenConversion
{
    private readonly DispatchServices _services;
    private readonly Action<OpenConversion> _onOver;
    private readonly FirstSightPermit _permit;
    private readonly Lane _lane;
    private readonly long _startedAt;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource<ConversionOutcome> _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private DispatchState _state;
    private TimeSpan _armedFor = TimeSpan.MaxValue;
    private CancellationToken _ended;
    private volatile SentTicket _ticket = SentTicket.None;

    /// <summary>Creates the conversion. Call <see cref="RunAsync"/> to start it.</summary>
    /// <param name="onOver">Called at least once when workers no longer need to reach the conversion.</param>
    public OpenConversion(
        ConversionOrder order, FirstSightPermit permit, DispatchServices services, Action<OpenConversion> onOver)
    {
        (Order, _permit, _services, _onOver) = (order, permit, services, onOver);
        _lane = order.IsBackground ? Lane.Heavy : LaneSelector.SelectLane(order.Header, order.Request.Workload);
        _startedAt = services.Time.GetTimestamp();
        _state = new DispatchState(services.Timeouts, order.Remaining);
        _timer = services.Time.CreateTimer(
            static open => ((OpenConversion)open!).OnTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>The requested conversion.</summary>
    public ConversionOrder Order { get; }

    /// <summary>Whether a worker holds a claim.</summary>
    public bool IsClaimed
    {
        get
        {
            lock (_lock) return !_state.IsUnclaimed;
        }
    }

    private TimeSpan Now => _services.Time.GetElapsedTime(_startedAt);

    /// <summary>Enqueues the conversion and waits for its outcome.</summary>
    /// <param name="strikes">The number of earlier crashes attributed to the image.</param>
    /// <param name="cancellationToken">Signals that the client has disconnected. Later fetches are then denied.</param>
    public async Task<ConversionOutcome> RunAsync(int strikes, CancellationToken cancellationToken)
    {
        using var ended = new CancellationTokenSource();
        _ended = ended.Token;
        try
        {
            Apply(state => state.Begin(strikes));
            await using var hangingUp = cancellationToken.UnsafeRegister(
                static (open, gone) => ((OpenConversion)open!).OnClientDisconnected(gone), this);
            return await _completion.Task;
        }
        finally
        {
            if (Apply(state => state.Closed(Now)).State.Readers > 0) Order.KeepSource?.Invoke();
            // Canceling synchronously is safe, because it only ends enqueue operations.
            ended.Cancel();
        }
    }

    /// <inheritdoc cref="DispatchState.Fetch"/>
    public FetchReply Fetch(Guid worker, bool isHedge)
    {
        // A new image may be slow because it spins or hangs, in which case a hedge would cost another kernel.
        var hedgeAt = _permit.IsFirst ? null : _services.Hedging.GetDelay(_lane);
        var step = Apply(state => state.Fetch(worker, isHedge, Now, hedgeAt));
        _services.Trace.Fetched(Order.Id, worker, step.Answer!.Value);
        if (step.Claim is not { } claim) return new FetchReply(step.Answer.Value);
        var ticket = _ticket;
        if (!step.State.IsHedged) _services.Hedging.RecordClaim(_lane, ticket.Cell, ticket.EnqueuedAt);
        return new FetchReply(this, worker, claim.Number, step.State.GetRemaining(Now));
    }

    /// <inheritdoc cref="DispatchState.SourceRead"/>
    public void EndReading() => Apply(static state => state.SourceRead());

    /// <inheritdoc cref="DispatchState.Started"/>
    public void Started(Guid worker)
    {
        Apply(state => state.Started(worker, _services.Poison.DescribeAttempt(Order, worker, state.Strikes > 0)));
        _services.Trace.Started(Order.Id, worker);
    }

    /// <inheritdoc cref="DispatchState.GaveUp"/>
    public void GaveUp(Guid worker, int? number)
    {
        _services.Trace.Ended(nameof(GaveUp), Order.Id, worker);
        Apply(state => state.GaveUp(worker, number, Now));
    }

    /// <inheritdoc cref="DispatchState.Delivered"/>
    /// <returns>False if no client is waiting, in which case the caller keeps ownership of the image.</returns>
    public bool Deliver(Guid worker, ConversionOutcome outcome)
    {
        var step = Apply(state => state.Delivered(worker, outcome));
        _services.Trace.Ended(step.IsTaken ? "Delivered" : "DeliveredLate", Order.Id, worker);
        if (outcome.Image is { } image) RecordTimings(worker, image, outcome.Timing);
        if (!step.IsTaken) return false;
        if (step.Claim is { IsHedge: true }) _services.Metrics.HedgeWon();
        var timing = step.State.GetTiming(Now, outcome.Timing);
        return _completion.TrySetResult(outcome with { Timing = AddWorker(timing, worker) });
    }

    /// <inheritdoc cref="DispatchState.Abandoned"/>
    public void Abandoned(Guid worker) => Apply(state => state.Abandoned(worker));

    /// <inheritdoc cref="DispatchState.InvalidResult"/>
    public void InvalidResult(Guid worker) => Apply(state => state.InvalidResult(worker, Now));

    /// <inheritdoc cref="DispatchState.WorkerLost"/>
    public async Task WorkerLostAsync(WorkerIdentity worker)
    {
        _services.Trace.Ended("WorkerLost", Order.Id, worker.Instance);
        if (Apply(state => state.WorkerLost(worker.Instance)).Strike is not { } attempt) return;
        var verdict = await _services.Poison.StrikeAsync(Order, worker, attempt);
        Apply(state => state.StrikeCounted(verdict));
    }

    // An outcome that arrives at the same time takes precedence over the cancellation.
    private void OnClientDisconnected(CancellationToken gone)
    {
        if (Apply(state => state.Closed(Now)).IsTaken) _completion.TrySetCanceled(gone);
    }

    private void OnTimer() => Apply(state => state.Tick(Now, ReadConditions(state)), hasTimerFired: true);

    private DispatchConditions ReadConditions(DispatchState state)
    {
        var (ticket, hedging) = (_ticket, _services.Hedging);
        return new(
            IsCellDown: !_services.Tickets.IsHealthy(ticket.Cell),
            SawOutage: _services.Tickets.SawOutageSince(_startedAt),
            LostWorker: _services.Fleet.LostWorkerWithin(_services.Timeouts.QueueTimeout * 2),
            MayRepeat: hedging.MayRepeat(_lane, ticket.Cell, ticket.StoredAt),
            MayHedge: !state.IsUnclaimed && hedging.MayHedge
                && _services.Poison.GetVerdict(Order) == PoisonVerdict.Clear);
    }

    private DispatchStep Apply(Func<DispatchState, DispatchStep> happen, bool hasTimerFired = false)
    {
        DispatchStep step;
        lock (_lock)
        {
            step = _services.FaultHook(_state, happen(_state));
            _state = step.State;
            if (hasTimerFired) _armedFor = TimeSpan.MaxValue;
            if (_state.NextTick < _armedFor) ArmTimer(_state.NextTick);
        }
        if (step.Enqueue is { } copy) _ = EnqueueAsync(copy, step.State.GetRemaining(Now));
        if (step.End is { } failure) Fail(failure, AddWorker(step.State.GetTiming(Now), step.State.First?.Worker));
        if (step.State.IsOver)
        {
            _onOver(this);
            _timer.Dispose();
        }
        if (step.State.Sight is { } sight) _permit.End(sight);
        return step;
    }

    // The timer is never postponed, so a conversion that ends within HedgeMin sets it only once.
    private void ArmTimer(TimeSpan due)
    {
        _armedFor = due;
        _timer.Change(TimeSpan.FromTicks(Math.Max(0, (due - Now).Ticks)), Timeout.InfiniteTimeSpan);
    }

    [SuppressMessage("Design", "CA1031", Justification = "The waiting request throws the exception.")]
    private async Task EnqueueAsync(TicketCopy copy, TimeSpan remaining)
    {
        _services.Hedging.RecordTicket(copy.Cause);
        _services.Metrics.Enqueued(_lane, copy.Cause);
        try
        {
            var ticket = _services.Tickets.Write(Order, _lane, copy, remaining);
            var sent = _ticket = new SentTicket(ticket.Cell, _services.Time.GetTimestamp());
            _services.Trace.Enqueueing(ticket);
            var isStored = await _services.Queue.EnqueueAsync(ticket, _ended) == EnqueueOutcome.Stored;
            if (isStored) _services.Trace.Stored(ticket);
            if (_ticket == sent) _ticket = sent with { StoredAt = _services.Time.GetTimestamp() };
            Apply(state => isStored ? state.Stored(copy, Now) : state.Rejected(copy));
        }
        catch (Exception exception)
        {
            // An error after the end of the request, such as the cancellation, is ignored.
            _completion.TrySetException(exception);
        }
    }

    private ConversionTiming AddWorker(ConversionTiming timing, Guid? worker) =>
        worker is { } instance ? timing with { Worker = _services.Fleet.Find(instance)?.Name } : timing;

    private void Fail(ConversionFailure failure, ConversionTiming timing)
    {
        if (failure is ConversionFailure.QueueDeadline or ConversionFailure.QueueUnavailable)
            _services.Metrics.Expired();
        if (failure is ConversionFailure.Quarantined) _services.Metrics.RejectedQuarantined();
        _completion.TrySetResult(DispatchFailures.Create(failure, timing, _services.Queue));
    }

    private void RecordTimings(Guid worker, ConvertedImage image, ConversionTiming timing)
    {
        _services.Hedging.RecordLatency(_lane, Now);
        if (timing.Attempts != 1) return;
        var frames = Math.Min(Order.Header.Frames, Order.Request.Workload.GetMaxDecodedFrames(Order.Header.Format));
        _services.Fleet.RecordConversion(worker, image.Format, timing.Converted, Order.Header.GetPixelCount(frames));
    }

    /// <summary>The latest ticket, with the timestamps that show whether a later ticket has overtaken it.</summary>
    private sealed record SentTicket(int Cell, long EnqueuedAt, long StoredAt = long.MaxValue)
    {
        public static SentTicket None { get; } = new(0, 0);
    }
}
