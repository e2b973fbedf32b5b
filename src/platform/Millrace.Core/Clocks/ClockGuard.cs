namespace Millrace.Core.Clocks;

/// <summary>
/// Detects system clock jumps by comparing the system clock with the monotonic clock. Purging is irreversible, and a
/// clock that is a month ahead would purge a tenant that was deleted yesterday. Not thread-safe.
/// </summary>
/// <param name="rest">How long the two clocks must agree before the system clock is trusted.</param>
public sealed class ClockGuard(TimeProvider time, TimeSpan rest)
{
    // Larger than any gradual clock correction between two checks.
    private static readonly TimeSpan JumpMin = TimeSpan.FromMinutes(1);

    private DateTimeOffset _seen = time.GetUtcNow();
    private long _seenAt = time.GetTimestamp();
    private long _steadySince = time.GetTimestamp();

    /// <summary>Whether <see cref="IsStable"/> has seen a jump since the guard was created.</summary>
    public bool HasJumped { get; private set; }

    /// <summary>
    /// Checks whether the system clock has been stable long enough. Call this regularly, because all drift since the
    /// previous call counts as one jump.
    /// </summary>
    public bool IsStable()
    {
        var now = time.GetUtcNow();
        var jump = now - _seen - time.GetElapsedTime(_seenAt);
        (_seen, _seenAt) = (now, time.GetTimestamp());
        if (jump.Duration() > JumpMin)
        {
            _steadySince = _seenAt;
            HasJumped = true;
        }
        return time.GetElapsedTime(_steadySince) >= rest;
    }
}
