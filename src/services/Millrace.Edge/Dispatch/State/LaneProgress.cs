using Millrace.Core.Tickets;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Tracks the most recently enqueued ticket that a worker has claimed, per lane and cell. Queues deliver in order, so
/// an unclaimed ticket that is older than a claimed one has been delayed, for example by packet loss or a stalled
/// worker. Not thread-safe.
/// </summary>
public sealed class LaneProgress
{
    private readonly Dictionary<(Lane Lane, int Cell), long> _latest = [];

    /// <summary>Records that a ticket was claimed.</summary>
    /// <param name="enqueuedAt">The timestamp at which the enqueue operation started.</param>
    public void RecordClaim(Lane lane, int cell, long enqueuedAt)
    {
        if (!_latest.TryGetValue((lane, cell), out var latest) || latest < enqueuedAt)
            _latest[(lane, cell)] = enqueuedAt;
    }

    /// <summary>
    /// Returns whether a ticket enqueued after the given time has been claimed in the same lane and cell.
    /// </summary>
    /// <param name="storedAt">The timestamp at which the queue confirmed the waiting ticket.</param>
    public bool IsOvertaken(Lane lane, int cell, long storedAt) =>
        _latest.TryGetValue((lane, cell), out var latest) && latest > storedAt;
}
