using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Dispatch;

/// <summary>
/// Tracks what all conversions of an edge share when they send a second ticket: the latency and the progress of each
/// lane, and the budgets that limit hedges and repeats to a fraction of the traffic. Thread-safe.
/// </summary>
internal sealed class HedgingPolicy(DispatchOptions options)
{
    private const int SavedMax = 10;

    private readonly Lock _lock = new();
    private readonly LatencyWindow[] _latencies = [new(), new()];
    private readonly LaneProgress _progress = new();
    private readonly RetryBudget _hedges = new(options.HedgeShare, SavedMax);

    // This budget starts full, because tickets are just as likely to be delayed right after startup.
    private readonly RetryBudget _repeats = new(options.RepeatShare, SavedMax, SavedMax);

    /// <summary>Whether the budget allows a hedge.</summary>
    public bool MayHedge
    {
        get
        {
            lock (_lock) return _hedges.HasCredit;
        }
    }

    /// <summary>Returns whether a waiting ticket has been overtaken and the budget allows a repeat.</summary>
    public bool MayRepeat(Lane lane, int cell, long storedAt)
    {
        lock (_lock) return _repeats.HasCredit && _progress.IsOvertaken(lane, cell, storedAt);
    }

    /// <summary>
    /// Returns the time from the start of a conversion to its hedge, or null if there are too few samples.
    /// </summary>
    public TimeSpan? GetDelay(Lane lane)
    {
        lock (_lock) return _latencies[(int)lane].Percentile95 * options.HedgeMultiple;
    }

    /// <summary>Charges a hedge or a repeat to its budget. Any other ticket adds to both budgets.</summary>
    public void RecordTicket(TicketCause cause)
    {
        lock (_lock)
        {
            if (cause is TicketCause.Slow or TicketCause.Overtaken)
            {
                (cause == TicketCause.Slow ? _hedges : _repeats).Spend();
                return;
            }
            _hedges.Earn();
            _repeats.Earn();
        }
    }

    /// <summary>Records the time from enqueue to result of a conversion in the interactive or heavy lane.</summary>
    public void RecordLatency(Lane lane, TimeSpan took)
    {
        if (options.HedgeShare <= 0) return;
        lock (_lock) _latencies[(int)lane].Add(took);
    }

    /// <inheritdoc cref="LaneProgress.RecordClaim"/>
    public void RecordClaim(Lane lane, int cell, long enqueuedAt)
    {
        lock (_lock) _progress.RecordClaim(lane, cell, enqueuedAt);
    }
}
