using Millrace.Core.Tickets;

namespace Millrace.Worker.Edges;

/// <summary>
/// Tracks the time most recently reported by each edge. Ticket deadlines use the edge's clock, which may differ from
/// the worker's by as much as a minute. A reported time is valid for <see cref="MaxAge"/>. After that, the worker
/// contacts the edge again for the next ticket, so a clock adjustment on an edge causes dropped tickets only briefly.
/// Thread-safe.
/// </summary>
public sealed class EdgeClocks(TimeProvider time)
{
    /// <summary>How long a reported time remains valid.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(10);

    private const int EdgesMax = 1024;
    private readonly Lock _lock = new();
    private readonly Dictionary<string, (DateTimeOffset Now, long HeardAt)> _clocks = new(StringComparer.Ordinal);

    /// <summary>Records the current time reported by an edge.</summary>
    /// <param name="edge">The edge's <see cref="Ticket.Source"/>.</param>
    public void Update(string edge, DateTimeOffset now)
    {
        lock (_lock)
        {
            // Clearing is safe, because each entry is restored with the next ticket from its edge.
            if (_clocks.Count >= EdgesMax && !_clocks.ContainsKey(edge)) _clocks.Clear();
            _clocks[edge] = (now, time.GetTimestamp());
        }
    }

    /// <summary>Removes an edge's clock when the session with that edge ends.</summary>
    public void Remove(string edge)
    {
        lock (_lock) _clocks.Remove(edge);
    }

    /// <summary>Returns the time until a ticket's deadline, according to the clock of its edge.</summary>
    /// <returns>Zero or less if the deadline has passed. Null if the edge has not reported its time recently.</returns>
    public TimeSpan? GetRemainingTime(Ticket ticket)
    {
        lock (_lock)
        {
            if (!_clocks.TryGetValue(ticket.Source, out var heard)) return null;
            var since = time.GetElapsedTime(heard.HeardAt);
            return since <= MaxAge ? ticket.Deadline - (heard.Now + since) : null;
        }
    }
}
