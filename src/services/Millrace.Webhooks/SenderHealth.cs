using Millrace.Core.Tickets;

namespace Millrace.Webhooks;

/// <summary>Tracks whether the sender is receiving messages from the queue. Thread-safe.</summary>
public sealed class SenderHealth(ITicketQueue queue)
{
    private volatile string? _broken = "The webhook sender has not started consuming the queue.";

    /// <summary>The reason that the sender is not ready, or null if it is ready.</summary>
    public string? Unready
    {
        get
        {
            if (_broken is { } broken) return broken;
            var cells = queue.Health;
            return cells.Count > 0 && cells.All(cell => !cell.IsHealthy)
                ? $"All queue cells are unreachable: {cells[0].Reason}"
                : null;
        }
    }

    internal void MarkReady() => _broken = null;

    internal void MarkUnready(string reason) => _broken = reason;
}
