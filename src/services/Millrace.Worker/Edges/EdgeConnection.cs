namespace Millrace.Worker.Edges;

/// <summary>The address of one edge and the session with that edge, which is opened on demand. Thread-safe.</summary>
/// <param name="source">The edge's address as it appears in tickets.</param>
/// <param name="address">The parsed address.</param>
/// <param name="open">Opens a session, applying its own timeout.</param>
internal sealed class EdgeConnection(string source, Uri address, Func<EdgeConnection, Task<EdgeSession>> open)
{
    private readonly Lock _lock = new();
    private Task<EdgeSession>? _opening;
    private EdgeSession? _current;

    public string Source => source;

    public Uri Address => address;

    /// <summary>
    /// The number of calls in flight. <see cref="EdgeConnections"/> updates this value under its lock.
    /// </summary>
    public int Calls { get; set; }

    /// <summary>Whether there are no calls in flight and no open session, so that this entry can be evicted.</summary>
    public bool IsIdle => Calls == 0 && _opening is not { IsCompleted: false } && Current is not { IsOpen: true };

    /// <summary>The most recently opened session, which may have ended. Null if there is none.</summary>
    public EdgeSession? Current
    {
        get
        {
            lock (_lock) return _current;
        }
    }

    /// <summary>
    /// Returns a responsive session, opening one if necessary. Concurrent callers share one attempt.
    /// </summary>
    /// <exception cref="IOException">The session cannot be opened.</exception>
    public async Task<EdgeSession> GetSessionAsync(CancellationToken cancellationToken)
    {
        Task<EdgeSession> session;
        lock (_lock)
        {
            if (_opening is null || (_opening.IsCompleted && _current is not { IsResponsive: true }))
                _opening = ReplaceSessionAsync();
            session = _current is { IsResponsive: true } ? Task.FromResult(_current) : _opening;
        }
        var opened = await session.WaitAsync(cancellationToken);
        opened.ResetIdleTimeout();
        return opened;
    }

    /// <summary>Discards a session that the edge no longer recognizes, so that the next call opens a new one.</summary>
    public async Task DiscardSessionAsync(EdgeSession session)
    {
        lock (_lock)
        {
            if (_current == session) _current = null;
        }
        await session.DisposeAsync();
    }

    // The previous session stays open until the edge has moved its claims to the new one.
    private async Task<EdgeSession> ReplaceSessionAsync()
    {
        var opened = await open(this);
        EdgeSession? previous;
        lock (_lock) (previous, _current) = (_current, opened);
        if (previous is not null) await previous.DisposeAsync();
        return opened;
    }
}
