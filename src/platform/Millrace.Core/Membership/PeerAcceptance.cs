namespace Millrace.Core.Membership;

/// <summary>
/// Records whether one kind of peer accepts this process. An outage of the peer changes nothing. Thread-safe.
/// </summary>
/// <param name="name">The value of the metric label <c>by</c>.</param>
/// <param name="advice">Explains a rejection. The text is public, so it must not contain addresses.</param>
public sealed class PeerAcceptance(string name, string advice, TimeProvider time)
{
    private readonly Lock _lock = new();
    private readonly long _createdAt = time.GetTimestamp();
    private volatile bool _wasAccepted;
    private volatile bool _isRejected;
    private TimeSpan? _waitEndsAt;

    public string Name => name;

    /// <summary>Whether the peer has accepted this process at any time since the process started.</summary>
    public bool WasAccepted => _wasAccepted;

    /// <summary>Whether the peer's most recent response was a rejection.</summary>
    public bool IsRejected => _isRejected;

    /// <summary>
    /// The reason why the process must not replace a working one, or null. A rejection after an acceptance is no
    /// reason, because it usually affects all processes at once.
    /// </summary>
    public string? NotReadyReason
    {
        get
        {
            if (_wasAccepted) return null;
            if (_isRejected) return advice;
            lock (_lock) return Age < _waitEndsAt ? $"No {name} has responded to this new process yet." : null;
        }
    }

    private TimeSpan Age => time.GetElapsedTime(_createdAt);

    public void Accept()
    {
        if (_wasAccepted && !_isRejected) return;
        lock (_lock)
        {
            _wasAccepted = true;
            _isRejected = false;
        }
    }

    public void Reject() => _isRejected = true;

    /// <summary>Records a rejection that any acceptance overrides, and returns whether it took effect.</summary>
    public bool RejectUnlessAccepted()
    {
        lock (_lock)
        {
            if (_wasAccepted) return false;
            _isRejected = true;
            return true;
        }
    }

    /// <summary>Delays readiness until the peer responds. A later call can only shorten the wait.</summary>
    public void ExpectResponseWithin(TimeSpan limit)
    {
        lock (_lock)
        {
            var end = Age + limit;
            if (_waitEndsAt is null || end < _waitEndsAt) _waitEndsAt = end;
        }
    }
}
