namespace Millrace.Worker.Edges;

/// <summary>A bounded collection of edge connections. Thread-safe.</summary>
internal sealed class EdgeConnections(int edgesMax, Func<EdgeConnection, Task<EdgeSession>> open) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, EdgeConnection> _connections = new(StringComparer.Ordinal);

    /// <summary>
    /// Acquires the connection to an edge. The connection is not evicted until the result is disposed.
    /// </summary>
    /// <exception cref="IOException">The maximum number of edge sessions has been reached.</exception>
    public EdgeCall Acquire(string source, Uri address)
    {
        lock (_lock)
        {
            if (!_connections.TryGetValue(source, out var line))
            {
                EnsureCapacity();
                line = _connections[source] = new EdgeConnection(source, address, open);
            }
            line.Calls++;
            return new EdgeCall(this, line);
        }
    }

    /// <summary>Returns the current session with an edge, or null if there is none.</summary>
    public EdgeSession? FindSession(string source)
    {
        lock (_lock) return _connections.TryGetValue(source, out var line) ? line.Current : null;
    }

    /// <summary>Returns the addresses of the edges that have a responsive session.</summary>
    public IReadOnlyList<Uri> GetConnectedEdges()
    {
        lock (_lock)
        {
            var responsive = _connections.Values.Where(one => one.Current is { IsResponsive: true });
            return [.. responsive.Select(one => one.Address)];
        }
    }

    /// <summary>Closes all sessions.</summary>
    public async ValueTask DisposeAsync()
    {
        List<EdgeSession> open;
        lock (_lock) open = [.. _connections.Values.Select(line => line.Current).OfType<EdgeSession>()];
        await Task.WhenAll(open.Select(session => session.DisposeAsync().AsTask()));
    }

    internal void Release(EdgeConnection line)
    {
        lock (_lock) line.Calls--;
    }

    private void EnsureCapacity()
    {
        if (_connections.Count < edgesMax) return;
        foreach (var idle in _connections.Values.Where(line => line.IsIdle).ToList()) _connections.Remove(idle.Source);
        if (_connections.Count >= edgesMax)
            throw new IOException($"This worker has reached its limit of {edgesMax} sessions (Worker:Edges:EdgesMax).");
    }
}

/// <summary>Marks an edge connection as in use until this value is disposed.</summary>
internal readonly struct EdgeCall(EdgeConnections lines, EdgeConnection line) : IDisposable
{
    public EdgeConnection Connection => line;

    public void Dispose() => lines.Release(line);
}
