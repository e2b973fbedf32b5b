namespace Millrace.Testing;

/// <summary>A clock with an adjustable wall-clock offset. The offset does not affect timers or timestamps.</summary>
/// <param name="steady">The underlying clock. Default: the system clock.</param>
internal sealed class ShiftedTime(TimeProvider? steady = null) : TimeProvider
{
    private readonly TimeProvider _steady = steady ?? System;
    private long _shiftTicks;

    public override long TimestampFrequency => _steady.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _steady.GetUtcNow().AddTicks(Volatile.Read(ref _shiftTicks));

    public override long GetTimestamp() => _steady.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _steady.CreateTimer(callback, state, dueTime, period);

    public void Shift(TimeSpan by) => Interlocked.Add(ref _shiftTicks, by.Ticks);
}
