namespace Millrace.Core.Retries;

/// <summary>
/// An idle timeout. Cancels an operation when the peer is inactive for too long or the caller cancels.
/// </summary>
public sealed class InactivityTimeout : IDisposable
{
    private readonly TimeSpan _limit;
    private readonly CancellationToken _caller;
    private readonly CancellationTokenSource _silence;
    private readonly CancellationTokenSource _either;

    public InactivityTimeout(TimeSpan limit, TimeProvider time, CancellationToken caller)
    {
        (_limit, _caller) = (limit, caller);
        _silence = new CancellationTokenSource(limit, time);
        _either = CancellationTokenSource.CreateLinkedTokenSource(_silence.Token, caller);
    }

    public CancellationToken Token => _either.Token;

    /// <summary>Whether the idle timeout elapsed and the caller did not cancel.</summary>
    public bool IsTimedOut => _silence.IsCancellationRequested && !_caller.IsCancellationRequested;

    /// <summary>Restarts the timeout after activity. Has no effect once the timeout has elapsed.</summary>
    public void Restart()
    {
        if (!_silence.IsCancellationRequested) _silence.CancelAfter(_limit);
    }

    public void Dispose()
    {
        _either.Dispose();
        _silence.Dispose();
    }
}
