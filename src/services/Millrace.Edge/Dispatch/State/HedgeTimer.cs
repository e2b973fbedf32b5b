using Millrace.Core.Tickets;

namespace Millrace.Edge.Dispatch.State;

/// <summary>
/// Decides when a slow conversion is sent to a second worker. The delay is a multiple of the lane's recent 95th
/// percentile latency, and a budget limits hedges to a fraction of the traffic. Performs no I/O. Not thread-safe.
/// </summary>
public sealed class HedgeTimer(HedgeRules rules)
{
    private readonly LatencyWindow[] _lanes = [new(), new()];
    private readonly RetryBudget _saved = new(rules.Share, rules.SavedMax);

    /// <summary>Records that a regular ticket was sent, which adds to the hedge budget.</summary>
    public void RecordSent() => _saved.Earn();

    /// <summary>Records the latency of a completed conversion.</summary>
    /// <param name="lane">The interactive or heavy lane.</param>
    /// <param name="took">The time from enqueue to result.</param>
    public void RecordLatency(Lane lane, TimeSpan took) => _lanes[(int)lane].Add(took);

    /// <summary>
    /// Returns the delay from enqueue to hedge, or null if hedging is disabled or there are too few samples.
    /// </summary>
    /// <param name="lane">The interactive or heavy lane.</param>
    public TimeSpan? GetDelay(Lane lane)
    {
        if (rules.Share <= 0 || _lanes[(int)lane].Percentile95 is not { } slow) return null;
        var after = slow * rules.Multiple;
        return after < rules.Min ? rules.Min : after;
    }

    /// <summary>Takes one hedge from the budget.</summary>
    /// <returns>False if the budget is exhausted.</returns>
    public bool TryTake() => _saved.TryTake();

    /// <summary>A ring buffer of recent latencies whose 95th percentile is recomputed periodically.</summary>
    private sealed class LatencyWindow
    {
        private const int Capacity = 512;
        private const int MinSamples = 100;
        private const int ComputedEvery = 32;
        private const double Quantile = 0.95;

        private readonly TimeSpan[] _times = new TimeSpan[Capacity];
        private long _count;

        public TimeSpan? Percentile95 { get; private set; }

        public void Add(TimeSpan took)
        {
            _times[_count++ % Capacity] = took;
            if (_count >= MinSamples && (Percentile95 is null || _count % ComputedEvery == 0)) Percentile95 = Compute();
        }

        private TimeSpan Compute()
        {
            var known = _times[..(int)Math.Min(_count, Capacity)];
            Array.Sort(known);
            return known[(int)(Quantile * (known.Length - 1))];
        }
    }
}

/// <summary>The hedging parameters.</summary>
/// <param name="Share">The allowed number of hedges per ticket, from 0 to 1. A value of 0 disables hedging.</param>
/// <param name="Multiple">
/// The hedge delay as a multiple of the 95th percentile of the time from enqueue to result.
/// </param>
/// <param name="Min">The minimum hedge delay.</param>
/// <param name="SavedMax">The maximum number of unused hedges that the budget can accumulate.</param>
public sealed record HedgeRules(double Share, double Multiple, TimeSpan Min, int SavedMax = 10);
