namespace Millrace.Edge.Http.Telemetry;

/// <summary>Limits the number of log entries per second. Thread-safe.</summary>
internal sealed class LogRateLimit(int perSecond, TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private long _began = time.GetTimestamp();
    private int _taken;
    private long _suppressed;

    /// <summary>Returns whether another entry may be logged in the current second.</summary>
    /// <param name="suppressed">
    /// The number of entries suppressed since the previous successful call, or 0 if this call fails.
    /// </param>
    public bool TryAcquire(out long suppressed)
    {
        lock (_lock)
        {
            suppressed = 0;
            if (time.GetElapsedTime(_began) >= Second) (_began, _taken) = (time.GetTimestamp(), 0);
            if (_taken >= perSecond)
            {
                _suppressed++;
                return false;
            }
            _taken++;
            (suppressed, _suppressed) = (_suppressed, 0);
            return true;
        }
    }
}
