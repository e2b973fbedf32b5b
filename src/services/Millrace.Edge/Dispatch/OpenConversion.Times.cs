using Millrace.Core.Poison;
using Millrace.Edge.Dispatch.State;
using Millrace.Imaging.Conversions;

namespace Millrace.Edge.Dispatch;

/// <content>Timers, deadlines and latency measurements.</content>
internal sealed partial class OpenConversion
{
    /// <summary>
    /// The maximum time reserved before the client's deadline for sending the response. The reserve is a tenth of the
    /// client's timeout, up to this value.
    /// </summary>
    private static readonly TimeSpan ResponseReserveMax = TimeSpan.FromMilliseconds(50);

    /// <summary>The interval at which a ticket in an unhealthy cell is checked again.</summary>
    private static readonly TimeSpan UnhealthyRecheck = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan DeferralMax = TimeSpan.FromSeconds(1);

    private readonly long _startedAt;
    private readonly TimeSpan _deadline;
    private readonly ITimer _timer;
    private TimeSpan _armedFor = TimeSpan.MaxValue;
    private TimeSpan _unclaimedDue = TimeSpan.MaxValue;
    private TimeSpan _hedgeDue = TimeSpan.MaxValue;
    private TimeSpan _repeatDue = TimeSpan.MaxValue;
    private TimeSpan _claimedAt;
    private long _enqueuedAt;
    private long _storedAt;
    private int _cell;
    private bool _isExtended;

    /// <summary>
    /// Whether the conversion may still wait for a faster worker. The faster workers may all be busy or unreachable.
    /// </summary>
    public bool MayDefer => Now() < DeferralMax;

    private static TimeSpan GetResponseReserve(TimeSpan remaining) =>
        remaining / 10 < ResponseReserveMax ? remaining / 10 : ResponseReserveMax;

    private TimeSpan Now() => _services.Time.GetElapsedTime(_startedAt);

    private TimeSpan Remaining()
    {
        var left = _deadline - Now();
        return left > TimeSpan.Zero ? left : TimeSpan.Zero;
    }

    private ConversionTiming WithQueueTime(ConversionTiming worked)
    {
        var queued = Now() - worked.Converted;
        return worked with { Queued = queued > TimeSpan.Zero ? queued : TimeSpan.Zero };
    }

    /// <summary>Restarts the queue timeout if the ticket is stored and unclaimed.</summary>
    private void RestartWait()
    {
        lock (_lock)
        {
            if (!_state.IsStored || !_state.IsUnclaimed) return;
            _unclaimedDue = Now() + _services.Options.QueueTimeout;
            if (_state.MayRepeat && _services.Hedging.MayRepeat) _repeatDue = Now() + _services.Options.HedgeMin;
        }
        ArmTimer();
    }

    /// <summary>Schedules a hedge after a worker has claimed the conversion.</summary>
    private void ScheduleHedge()
    {
        // A new image may be slow because it spins or hangs, in which case a hedge would cost another kernel.
        if (_permit.IsFirst || _services.Hedging.GetDelay(Lane) is not { } after) return;
        lock (_lock)
        {
            if (!_state.MayHedge || _hedgeDue != TimeSpan.MaxValue) return;
            // A conversion that waited a long time in the queue still gets the minimum delay with its first worker.
            _hedgeDue = Later(after, Now() + _services.Options.HedgeMin);
        }
        ArmTimer();
    }

    /// <summary>Sets the timer to the earliest due time. A spurious timer callback is harmless.</summary>
    private void ArmTimer()
    {
        lock (_lock)
        {
            // Do not set the timer after the conversion has ended. An expired deadline would make it fire repeatedly.
            if (_closed || _state.HasEnded) return;
            var due = Earlier(Earlier(_deadline, _unclaimedDue), Earlier(_repeatDue, _hedgeDue));
            if (due >= _armedFor) return;
            _armedFor = due;
            _timer.Change(Later(due - Now(), TimeSpan.Zero), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer()
    {
        if (_closed)
        {
            Forget();
            return;
        }
        lock (_lock) _armedFor = TimeSpan.MaxValue;
        var step = ProcessDueEvents(Now());
        ApplyEffects(step, step.State.IsUnclaimed ? "overtaken" : "slow");
        ArmTimer();
    }

    private DispatchStep ProcessDueEvents(TimeSpan now)
    {
        if (now >= _deadline) return Transition(state => state.DeadlinePassed());
        // Cell health is read on every timer callback, so that an outage is detected even without other traffic.
        var isHealthy = _services.Tickets.IsHealthy(_cell);
        if (now >= _unclaimedDue && !TryExtendWait(now, isHealthy)) return Transition(state => state.Unclaimed());
        if (now >= _repeatDue && RepeatDue(now) is { Enqueue: not null } repeat) return repeat;
        return now < _hedgeDue ? default : HedgeDue();
    }

    // While the queue cell is unhealthy, the ticket keeps waiting until the client's deadline. After a worker loss or
    // an earlier outage, the queue timeout is extended only once.
    private bool TryExtendWait(TimeSpan now, bool isHealthy)
    {
        lock (_lock)
        {
            if (!isHealthy) _unclaimedDue = now + UnhealthyRecheck;
            else if (_isExtended || GetWaitExtension() is not { } more) _unclaimedDue = TimeSpan.MaxValue;
            else (_isExtended, _unclaimedDue) = (true, now + more);
            return _unclaimedDue != TimeSpan.MaxValue;
        }
    }

    private TimeSpan? GetWaitExtension()
    {
        var timeout = _services.Options.QueueTimeout;
        // A hung worker keeps receiving and holding tickets until the broker detects the failure. The broker needs up
        // to three heartbeat intervals for that, much longer than this edge does.
        if (_services.Fleet.LostWorkerWithin(timeout * 2)) return timeout;
        // A hung broker node also delays healthy queue cells for two heartbeat intervals if their consumers are
        // connected to that node.
        return _services.Tickets.SawOutageSince(_startedAt) ? timeout / 2 : null;
    }

    private DispatchStep HedgeDue()
    {
        lock (_lock) _hedgeDue = TimeSpan.MaxValue;
        // An image that crashed a kernel is slow because it is being retried in isolation, so it must not be hedged.
        var isClear = _services.Poison.GetVerdict(Order) == PoisonVerdict.Clear;
        return Transition(state =>
            isClear && state.MayHedge && _services.Hedging.TryTake() ? state.HedgeDue() : new DispatchStep(state));
    }

    // An unclaimed ticket is checked repeatedly, because other tickets may overtake it later.
    private DispatchStep RepeatDue(TimeSpan now)
    {
        lock (_lock) _repeatDue = _state.MayRepeat ? now + _services.Options.HedgeMin : TimeSpan.MaxValue;
        return Transition(state => state.MayRepeat && _services.Hedging.TryRepeat(Lane, _cell, _storedAt)
            ? state.Overtaken()
            : new DispatchStep(state));
    }

    /// <summary>Stops tracking a conversion whose workers have not reported within the time limit.</summary>
    private void Forget()
    {
        _onEnded();
        Dispose();
        _permit.End(_sightEnd);
    }

    private void RecordTimings(Guid worker, ConversionOutcome outcome)
    {
        if (outcome.Image is not { } image) return;
        _services.Hedging.RecordLatency(Lane, Now());
        var transform = Order.Request.Workload;
        var frames = Math.Min(Order.Header.Frames, transform.GetMaxDecodedFrames(Order.Header.Format));
        if (outcome.Timing.Attempts == 1)
        {
            _services.Fleet.RecordConversion(
                worker, image.Format, outcome.Timing.Converted, Order.Header.GetPixelCount(frames));
        }
    }

    /// <summary>
    /// Determines whether an outcome shows that a new image is safe to decode. A success that follows a crash does not
    /// prove that the image is safe.
    /// </summary>
    private FirstSightOutcome GetFirstSightResult(ConversionOutcome outcome)
    {
        var isDeath = outcome.Failure?.Kind() is FailureKind.Death or FailureKind.Quarantine
            || outcome.Failure == ConversionFailure.WorkerLost;
        if (isDeath || outcome.Timing.Attempts > 1 || _state.Strikes > _strikesBefore) return FirstSightOutcome.Death;
        return outcome.Timing.Attempts == 1 ? FirstSightOutcome.Harmless : FirstSightOutcome.Unknown;
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    private static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
