using Millrace.Core.Cells;
using Millrace.Core.Tickets;

namespace Millrace.Edge.Jobs.Recovery;

/// <summary>Remembers when each queue was last seen drained. Thread-safe.</summary>
internal sealed class DrainObserver(ITicketQueue queue, TimeProvider time)
{
    private readonly Lock _lock = new();
    private Dictionary<(int Cell, Lane Lane), DateTimeOffset> _previous = [];
    private Dictionary<(int Cell, Lane Lane), DateTimeOffset> _current = [];

    public void Observe()
    {
        var drained =
            from cell in queue.Health
            from lane in cell.Lanes
            where cell.IsHealthy && lane.IsDrained
            select (cell.Cell, lane.Lane);
        lock (_lock)
        {
            foreach (var key in drained) _current[key] = time.GetUtcNow();
        }
    }

    /// <summary>
    /// Ends a period, and returns the times from the period before. The delay lets consumers finish the last tickets
    /// that they took. A queue is omitted if it has not been drained again since, because tickets may have returned.
    /// </summary>
    public DrainTimes EndPeriod()
    {
        lock (_lock)
        {
            var confirmed = _previous.Where(entry => _current.ContainsKey(entry.Key)).ToDictionary();
            _previous = _current;
            _current = [];
            return new(confirmed, queue.Health.Count);
        }
    }
}

/// <summary>The times at which queues were seen drained.</summary>
internal sealed class DrainTimes(IReadOnlyDictionary<(int Cell, Lane Lane), DateTimeOffset> times, int cells)
{
    // Allows for the age of an observation, and for the difference between the clocks of two machines.
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(10);

    /// <summary>Returns whether any queue was drained after a time.</summary>
    public bool IsAnyDrainedAfter(DateTimeOffset time) => times.Values.Any(drained => drained > time + Margin);

    /// <summary>Returns whether both queues that can contain a tenant's ticket were drained after a time.</summary>
    public bool IsDrainedAfter(string tenant, Lane lane, DateTimeOffset time)
    {
        var pair = CellSelector.GetCells(tenant, Math.Max(1, cells));
        return IsDrained(pair.Primary) && IsDrained(pair.Secondary);

        bool IsDrained(int cell) => times.GetValueOrDefault((cell, lane)) > time + Margin;
    }
}
