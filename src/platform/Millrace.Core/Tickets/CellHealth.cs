namespace Millrace.Core.Tickets;

/// <summary>The health of one cell's queues.</summary>
/// <param name="Cell">The zero-based cell index.</param>
/// <param name="IsHealthy">
/// Whether the cell accepts tickets: its queues have leaders and confirm writes in time.
/// </param>
/// <param name="Reason">The reason why the cell is unhealthy. Empty if it is healthy.</param>
public sealed record CellHealth(int Cell, bool IsHealthy, string Reason, IReadOnlyList<LaneHealth> Lanes)
{
    /// <summary>Whether <see cref="Lanes"/> is current. If not, it contains zeros or outdated values.</summary>
    public bool IsBacklogKnown { get; init; } = true;

    /// <summary>The resource for which the broker has raised an alarm, such as <c>memory</c>, or null.</summary>
    public string? Alarm { get; init; }

    /// <summary>Describes the broker's alarm in a sentence that clients may see, or returns null.</summary>
    public static string? DescribeAlarm(IReadOnlyList<CellHealth> cells) =>
        cells.FirstOrDefault(cell => cell.Alarm is not null) is { Alarm: var resource }
            ? $"The queue's broker has a {resource} alarm, and accepts no work until the alarm ends."
            : null;
}

/// <summary>The backlog of one lane in a cell.</summary>
/// <param name="Depth">The number of waiting tickets, excluding leased tickets.</param>
/// <param name="OldestAge">
/// The age of the oldest waiting ticket, or zero if the lane is empty. If the queue backend does not report the age,
/// this is an estimate: the wait time of the most recently delivered ticket, or the time since the lane last shrank.
/// </param>
public readonly record struct LaneHealth(Lane Lane, long Depth, TimeSpan OldestAge)
{
    /// <summary>
    /// Whether the lane is known to have delivered all of its tickets. A depth of zero does not prove this, because a
    /// queue without a leader reports it too.
    /// </summary>
    public bool IsDrained { get; init; }

    /// <summary>The number of consumers, or null if the queue backend does not report it.</summary>
    public long? Consumers { get; init; }
}
