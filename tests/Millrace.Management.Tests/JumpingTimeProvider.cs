namespace Millrace.Management.Tests;

/// <summary>A time provider whose wall clock can jump without affecting its monotonic clock.</summary>
internal sealed class JumpingTimeProvider(TimeProvider steady) : TimeProvider
{
    private TimeSpan _offset;

    public override long TimestampFrequency => steady.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => steady.GetUtcNow() + _offset;

    public override long GetTimestamp() => steady.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        steady.CreateTimer(callback, state, dueTime, period);

    /// <summary>Moves the wall clock forward or backward.</summary>
    public void Jump(TimeSpan by) => _offset += by;
}
