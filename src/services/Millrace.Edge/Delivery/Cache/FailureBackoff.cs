namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// A circuit breaker that suspends the use of a disk or store after consecutive failures. Thread-safe.
/// </summary>
/// <param name="failuresMax">The number of consecutive failures that starts a suspension.</param>
internal sealed class FailureBackoff(int failuresMax, TimeProvider time)
{
    /// <summary>The duration of a suspension.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private int _failures;
    private long? _since;
    private bool _isLogged;

    /// <summary>Whether use is currently suspended.</summary>
    public bool IsActive
    {
        get
        {
            lock (_lock) return _since is { } since && time.GetElapsedTime(since) < Length;
        }
    }

    /// <summary>Records a failure.</summary>
    /// <returns>Whether to log the failure, which is true once per outage.</returns>
    public bool RecordFailure()
    {
        lock (_lock)
        {
            if (++_failures < failuresMax) return false;
            _since = time.GetTimestamp();
            var isNew = !_isLogged;
            _isLogged = true;
            return isNew;
        }
    }

    /// <summary>Records a success.</summary>
    /// <returns>Whether this success ends an outage that was logged.</returns>
    public bool RecordSuccess()
    {
        lock (_lock)
        {
            (_failures, _since) = (0, null);
            var wasLogged = _isLogged;
            _isLogged = false;
            return wasLogged;
        }
    }
}
