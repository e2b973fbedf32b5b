namespace Millrace.Edge.Http.Health;

/// <summary>Tracks the progress of client conversions as an indicator of worker health. Thread-safe.</summary>
internal sealed class ConversionProgress(TimeProvider time)
{
    private readonly Lock _lock = new();
    private int _inFlight;
    private long _lastProgressAt = time.GetTimestamp();
    private long? _succeededAt;

    /// <summary>Records that a conversion was dispatched.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            // The stall timer restarts when work begins after an idle period.
            if (_inFlight++ == 0) _lastProgressAt = time.GetTimestamp();
        }
    }

    /// <summary>Records that a conversion has ended.</summary>
    /// <param name="succeeded">Whether the conversion produced an image.</param>
    /// <param name="worked">
    /// Whether a worker processed the conversion. A timeout in the queue does not count as progress.
    /// </param>
    public void End(bool succeeded, bool worked)
    {
        lock (_lock)
        {
            _inFlight--;
            if (worked) _lastProgressAt = time.GetTimestamp();
            if (succeeded) _succeededAt = _lastProgressAt;
        }
    }

    /// <summary>
    /// Returns how long conversions have been in flight without any finishing, or zero if none are in flight.
    /// </summary>
    public TimeSpan GetStallDuration()
    {
        lock (_lock) return _inFlight == 0 ? TimeSpan.Zero : time.GetElapsedTime(_lastProgressAt);
    }

    /// <summary>Returns whether a conversion succeeded within the given period.</summary>
    public bool SucceededWithin(TimeSpan span)
    {
        lock (_lock) return _succeededAt is { } at && time.GetElapsedTime(at) <= span;
    }
}
