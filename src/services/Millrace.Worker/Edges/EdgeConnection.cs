namespace Millrace.Worker.Edges;

/// <summary>The address of one edge and the session with that edge, which is opened on demand. Thread-safe.</summary>
/// <param name="source">The edge's address as it appears in tickets.</param>
/// <param name="address">The parsed address.</param>
/// <param name="open">Opens a session, applying its own timeout.</param>
internal sealed class EdgeConnection(string source, Uri address, Func<EdgeConnection, Task<EdgeSession>> open)
{
    private readonly Lock _lock = new();
    private Task<EdgeSession>? _session;

    public string Source => source;

    public Uri Address => address;

    /// <summary>
    /// The number of calls in flight. <see cref="EdgeConnections"/> updates this value under its lock.
    /// </summary>
    public int Calls { get; set; }

    /// <summary>Whether there are no calls in flight and no open session, so that this entry can be evicted.</summary>
    public bool IsIdle => Calls == 0 && Current is not { IsOpen: true };

    /// <summary>The most recently opened session, which may have ended. Null if there is none.</summary>
    public EdgeSession? Current
    {
        get
        {
            lock (_lock) return _session is { IsCompletedSuccessfully: true } ? GetCompletedSession(_session) : null;
        }
    }

    /// <summary>Returns the open session, opening one if necessary. Concurrent callers share one attempt.</summary>
    /// <exception cref="IOException">The session cannot be opened.</exception>
    public async Task<EdgeSession> GetSessionAsync(CancellationToken cancellationToken)
    {
        Task<EdgeSession> session;
        lock (_lock)
        {
            if (NeedsNewSession(_session)) _session = open(this);
            session = _session!;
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
            if (_session is { IsCompletedSuccessfully: true } && GetCompletedSession(_session) == session)
                _session = null;
        }
        await session.DisposeAsync();
    }

    private static bool NeedsNewSession(Task<EdgeSession>? session) =>
        session is null
            || (session.IsCompleted && (!session.IsCompletedSuccessfully || !GetCompletedSession(session).IsOpen));

    private static EdgeSession GetCompletedSession(Task<EdgeSession> completed) => completed.GetAwaiter().GetResult();
}
