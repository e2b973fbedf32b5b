using Millrace.Core.Tickets;

namespace Millrace.Edge.Status;

/// <summary>Finds the problems of the queue that make a region degraded.</summary>
internal static class QueueWarnings
{
    // The threshold of the alert MillraceJobsWait.
    private const int WaitMinutesMax = 15;

    /// <summary>Returns the warnings. They contain no counts, so that the overview can merge those of edges.</summary>
    public static IEnumerable<string> Find(IReadOnlyList<CellHealth> cells)
    {
        if (CellHealth.DescribeAlarm(cells) is { } alarm) yield return alarm;
        var lanes = cells.Where(cell => cell.IsBacklogKnown).SelectMany(cell => cell.Lanes).ToLookup(lane => lane.Lane);
        if (lanes[Lane.Interactive].Any(lane => lane.Consumers == 0))
            yield return "No worker takes conversions from the queue.";
        if (DescribeBacklog(lanes[Lane.Bulk], "Jobs", "worker") is { } jobs) yield return jobs;
        if (DescribeBacklog(lanes[Lane.Webhook], "Webhooks", "webhook sender") is { } webhooks) yield return webhooks;
        foreach (var cell in cells.Where(cell => !cell.IsHealthy))
            yield return $"Queue cell {cell.Cell} is unavailable: {cell.Reason}";
    }

    private static string? DescribeBacklog(IEnumerable<LaneHealth> lanes, string items, string consumer)
    {
        var waiting = lanes.Where(lane => lane.Depth > 0).ToList();
        if (waiting.Exists(lane => lane.Consumers == 0)) return $"{items} are waiting, but no {consumer} takes them.";
        return waiting.Exists(lane => lane.OldestAge.TotalMinutes > WaitMinutesMax)
            ? $"{items} have been waiting for more than {WaitMinutesMax} minutes."
            : null;
    }
}
