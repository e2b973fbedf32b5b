namespace Millrace.Edge.Http.Telemetry;

/// <summary>So many lines in a second and no more. Safe for any number of threads.</summary>
internal sealed class LogRateLimit(int perSecond, TimeProvider time)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private long _began = time.GetTimestamp();
    private int _taken;
    private long _untold;

    /// <summary>Takes a line, if there is one left.</summary>
    /// <param name="untold">How many got none since this was last told; told once.</param>
    public bool Take(out long untold)
    {
        lock (_lock)
        {
            untold = 0;
            if (time.GetElapsedTime(_began) >= Second) (_began, _taken) = (time.GetTimestamp(), 0);
            if (_taken >= perSecond)
            {
                _untold++;
                return false;
            }
            _taken++;
            (untold, _untold) = (_untold, 0);
            return true;
        }
    }
}
