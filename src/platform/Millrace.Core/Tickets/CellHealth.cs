namespace Millrace.Core.Tickets;

/// <summary>The health of one cell's queues.</summary>
/// <param name="Cell">The zero-based cell index.</param>
/// <param name="IsHealthy">
/// Whether the cell accepts tickets: its queues have leaders and confirm writes in time.
/// </param>
/// <param name="Reason">The reason why the cell is unhealthy. Empty if it is healthy.</param>
public sealed record CellHealth(int Cell, bool IsHealthy, string Reason, IReadOnlyList<LaneHealth> Lanes);

/// <summary>The backlog of one lane in a cell.</summary>
/// <param name="Depth">The number of waiting tickets, excluding leased tickets.</param>
/// <param name="OldestAge">
/// The age of the oldest waiting ticket, or zero if the lane is empty. If the queue backend does not report the age,
/// this is a lower bound: the wait time of the most recently delivered ticket.
/// </param>
public readonly record struct LaneHealth(Lane Lane, long Depth, TimeSpan OldestAge)
{
    /// <summary>
    /// Whether the lane is known to have delivered all of its tickets. A depth of zero does not prove this, because a
    /// queue without a leader reports it too.
    /// </summary>
    public bool IsDrained { get; init; }
}
