namespace Millrace.Edge.Dispatch.State;

/// <summary>Recent latencies, whose 95th percentile is recomputed periodically. Not thread-safe.</summary>
internal sealed class LatencyWindow
{
    private const int Capacity = 512;
    private const int MinSamples = 100;
    private const int ComputedEvery = 32;
    private const double Quantile = 0.95;

    private readonly TimeSpan[] _times = new TimeSpan[Capacity];
    private long _count;

    /// <summary>Null while there are too few samples.</summary>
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
