namespace Millrace.Simulation.VirtualTime;

/// <summary>
/// The clocks of a simulated process. The monotonic clock follows virtual time; the wall clock is skewed.
/// </summary>
internal sealed class SimClock(SimProcess process, TimeSpan skew) : TimeProvider
{
    private static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.Utc;

    public override long GetTimestamp() => process.Line.Now.Ticks;

    public override DateTimeOffset GetUtcNow() => Epoch + process.Line.Now + skew;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new SimTimer(process, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    private sealed class SimTimer(SimProcess process, TimerCallback callback, object? state) : ITimer
    {
        // Like a real timer, a simulated timer always fires slightly late.
        private static readonly TimeSpan MinimumDelay = TimeSpan.FromMicroseconds(20);

        private SimEvent? _next;
        private TimeSpan _period;
        private bool _isDisposed;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_isDisposed) return false;
            _period = period;
            process.Line.Cancel(_next);
            if (dueTime != Timeout.InfiniteTimeSpan) _next = process.Line.After(dueTime + MinimumDelay, process, Fire);
            return true;
        }

        public void Dispose()
        {
            _isDisposed = true;
            process.Line.Cancel(_next);
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Fire()
        {
            if (_period > TimeSpan.Zero) Change(_period, _period);
            callback(state);
        }
    }
}
