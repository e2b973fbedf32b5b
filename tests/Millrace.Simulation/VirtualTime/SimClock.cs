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

        private int _generation;
        private TimeSpan _period;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            if (_generation < 0) return false;
            _period = period;
            Set(++_generation, dueTime);
            return true;
        }

        public void Dispose() => _generation = -1;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }

        private void Set(int setting, TimeSpan due)
        {
            if (due != Timeout.InfiniteTimeSpan) process.After(due + MinimumDelay, () => Fire(setting));
        }

        private void Fire(int setting)
        {
            if (setting != _generation) return;
            if (_period > TimeSpan.Zero) Set(setting, _period);
            callback(state);
        }
    }
}
