namespace Millrace.Core.Retries;

/// <summary>
/// A timeout that counts only the time in which this process could have received a peer's response. The timeout passes
/// in short steps, and a step that ends late counts no more than any other. A paused process or a backlog in the thread
/// pool therefore does not make the peer look unresponsive. Thread-safe.
/// </summary>
public sealed class PeerTimeout : IDisposable
{
    private const int StepsMin = 8;
    private static readonly TimeSpan StepMax = TimeSpan.FromMilliseconds(250);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _expired = new();
    private readonly TimeSpan _limit;
    private readonly TimeSpan _step;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly CancellationTokenRegistration _link;
    private TimeSpan _elapsed;
    private TimeSpan _recentDelay;
    private long _stepStart;
    private bool _isDisposed;

    /// <summary>Starts the timeout.</summary>
    /// <param name="linked">Also cancels <see cref="Token"/>.</param>
    public PeerTimeout(TimeSpan limit, TimeProvider time, CancellationToken linked = default)
    {
        _link = linked.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), _expired);
        (_limit, _time, _stepStart) = (limit, time, time.GetTimestamp());
        _step = limit / StepsMin < StepMax ? limit / StepsMin : StepMax;
        lock (_lock) _timer = time.CreateTimer(QueueStep, this, _step, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Canceled when the timeout expires or the linked token is canceled.</summary>
    public CancellationToken Token => _expired.Token;

    public bool HasExpired { get; private set; }

    /// <summary>The time that has been counted since the latest start, to within one step.</summary>
    public TimeSpan Elapsed
    {
        get
        {
            lock (_lock) return _elapsed;
        }
    }

    /// <summary>Whether this process has just been unable to run for at least half of the timeout.</summary>
    public bool WasStalled
    {
        get
        {
            lock (_lock) return _recentDelay + GetStepDelay() >= _limit / 2;
        }
    }

    /// <summary>Waits for a response. Starts no timer if the response has already arrived.</summary>
    /// <returns>False if the timeout expired first.</returns>
    public static async Task<bool> TryWaitAsync(
        Task response, TimeSpan limit, TimeProvider time, CancellationToken cancellationToken = default)
    {
        using var timeout = response.IsCompleted ? null : new PeerTimeout(limit, time, cancellationToken);
        try
        {
            await response.WaitAsync(timeout?.Token ?? default);
            return true;
        }
        catch (OperationCanceledException) when (timeout is { HasExpired: true })
        {
            return false;
        }
    }

    /// <summary>Starts counting from zero. Does not revoke an expiration.</summary>
    public void Restart()
    {
        lock (_lock) _elapsed = TimeSpan.Zero;
    }

    // The token source has no timer or wait handle to release, and may still be running callbacks.
    public void Dispose()
    {
        lock (_lock) _isDisposed = true;
        _timer.Dispose();
        _link.Unregister();
    }

    // Timers have priority in the thread pool. A step waits behind the queued work, as the peer's response does.
    private static void QueueStep(object? state) =>
        ThreadPool.UnsafeQueueUserWorkItem(timeout => timeout.CountStep(), (PeerTimeout)state!, preferLocal: false);

    private void CountStep()
    {
        lock (_lock)
        {
            if (_isDisposed) return;
            // A stall is forgotten at the rate at which the process runs again.
            var delay = _recentDelay + GetStepDelay() - _step;
            _recentDelay = TimeSpan.FromTicks(Math.Clamp(delay.Ticks, 0, _limit.Ticks));
            _stepStart = _time.GetTimestamp();
            _elapsed += _step;
            HasExpired = _elapsed >= _limit;
            if (HasExpired) _ = _expired.CancelAsync();
            else _timer.Change(_step, Timeout.InfiniteTimeSpan);
        }
    }

    private TimeSpan GetStepDelay() =>
        TimeSpan.FromTicks(Math.Max(0, (_time.GetElapsedTime(_stepStart) - _step).Ticks));
}
