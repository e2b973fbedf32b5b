using Microsoft.Extensions.Options;
using Millrace.Core.Tickets;
using Millrace.Edge.Dispatch.State;

namespace Millrace.Edge.Dispatch;

/// <summary>Decides when a conversion gets a second ticket. Thread-safe.</summary>
internal interface IHedgingPolicy
{
    /// <summary>Whether delayed tickets can be duplicated.</summary>
    bool MayRepeat => false;

    /// <inheritdoc cref="HedgeTimer.GetDelay"/>
    TimeSpan? GetDelay(Lane lane) => null;

    /// <inheritdoc cref="HedgeTimer.TryTake"/>
    bool TryTake() => false;

    /// <summary>
    /// Returns whether to send a duplicate of a waiting ticket, which requires that a later ticket has already been
    /// claimed and that the budget is not exhausted. If so, deducts the duplicate from the budget.
    /// </summary>
    bool TryRepeat(Lane lane, int cell, long storedAt) => false;

    /// <inheritdoc cref="HedgeTimer.RecordSent"/>
    void RecordSent() { }

    /// <inheritdoc cref="HedgeTimer.RecordLatency"/>
    void RecordLatency(Lane lane, TimeSpan took) { }

    /// <inheritdoc cref="LaneProgress.RecordClaim"/>
    void RecordClaim(Lane lane, int cell, long enqueuedAt) { }
}

/// <summary>Disables hedging, for an edge whose only worker runs in the same process.</summary>
internal sealed class NoHedging : IHedgingPolicy;

/// <summary>Hedges slow conversions and duplicates delayed tickets, each within its own budget.</summary>
internal sealed class HedgingPolicy(IOptions<DispatchOptions> options) : IHedgingPolicy
{
    // The budget starts full, because tickets are just as likely to be delayed right after startup.
    private const int RepeatsSavedMax = 10;

    private readonly Lock _lock = new();
    private readonly HedgeTimer _clock = new(new HedgeRules(
        options.Value.HedgeShare, options.Value.HedgeMultiple, options.Value.HedgeMin));

    private readonly LaneProgress _progress = new();
    private readonly RetryBudget _repeats = new(options.Value.RepeatShare, RepeatsSavedMax, RepeatsSavedMax);

    public bool MayRepeat { get; } = options.Value.RepeatShare > 0;

    public void RecordSent()
    {
        lock (_lock)
        {
            _clock.RecordSent();
            _repeats.Earn();
        }
    }

    public void RecordLatency(Lane lane, TimeSpan took)
    {
        lock (_lock) _clock.RecordLatency(lane, took);
    }

    public TimeSpan? GetDelay(Lane lane)
    {
        lock (_lock) return _clock.GetDelay(lane);
    }

    public bool TryTake()
    {
        lock (_lock) return _clock.TryTake();
    }

    public void RecordClaim(Lane lane, int cell, long enqueuedAt)
    {
        lock (_lock) _progress.RecordClaim(lane, cell, enqueuedAt);
    }

    public bool TryRepeat(Lane lane, int cell, long storedAt)
    {
        lock (_lock) return MayRepeat && _progress.IsOvertaken(lane, cell, storedAt) && _repeats.TryTake();
    }
}
