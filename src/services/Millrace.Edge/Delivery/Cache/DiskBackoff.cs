namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Leaves a disk alone for a while that has failed several times in a row. Safe for any number of threads.
/// </summary>
/// <param name="failuresMax">So many in a row.</param>
/// <param name="time">Measures the while.</param>
internal sealed class DiskBackoff(int failuresMax, TimeProvider time)
{
    /// <summary>How long nothing is tried.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private int _failures;
    private long? _since;
    private bool _isLogged;

    /// <summary>Whether nothing is to be tried now.</summary>
    public bool IsActive
    {
        get
        {
            lock (_lock) return _since is { } since && time.GetElapsedTime(since) < Length;
        }
    }

    /// <summary>It has failed.</summary>
    /// <returns>Whether to tell: once until it succeeds.</returns>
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

    /// <summary>It has succeeded.</summary>
    /// <returns>Whether to tell: it was told that it fails.</returns>
    public bool RecordSuccess()
    {
        lock (_lock)
        {
            (_failures, _since) = (0, null);
            var wasTold = _isLogged;
            _isLogged = false;
            return wasTold;
        }
    }
}
