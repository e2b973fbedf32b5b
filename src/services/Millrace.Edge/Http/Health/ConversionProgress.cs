namespace Millrace.Edge.Http.Health;

/// <summary>Tracks the progress of client conversions as an indicator of worker health. Thread-safe.</summary>
internal sealed class ConversionProgress(TimeProvider time)
{
    private readonly Lock _lock = new();
    private int _underWay;
    private long _movedAt = time.GetTimestamp();
    private long? _succeededAt;

    /// <summary>Records that a conversion was dispatched.</summary>
    public void Begin()
    {
        lock (_lock)
        {
            // The stall timer restarts when work begins after an idle period.
            if (_underWay++ == 0) _movedAt = time.GetTimestamp();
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
            _underWay--;
            if (worked) _movedAt = time.GetTimestamp();
            if (succeeded) _succeededAt = _movedAt;
        }
    }

    /// <summary>
    /// Returns how long conversions have been in flight without any finishing, or zero if none are in flight.
    /// </summary>
    public TimeSpan Stalled()
    {
        lock (_lock) return _underWay == 0 ? TimeSpan.Zero : time.GetElapsedTime(_movedAt);
    }

    /// <summary>Returns whether a conversion succeeded within the given period.</summary>
    public bool SucceededWithin(TimeSpan span)
    {
        lock (_lock) return _succeededAt is { } at && time.GetElapsedTime(at) <= span;
    }
}
