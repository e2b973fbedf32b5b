namespace Millrace.Top;

/// <summary>The increase in a process's counters between two metrics scrapes.</summary>
internal sealed class CounterDeltas
{
    private readonly Dictionary<string, double> _before;
    private readonly MetricsScrape _now;
    private readonly double _seconds;

    private CounterDeltas(MetricsScrape before, MetricsScrape now, TimeSpan between)
    {
        _before = before.Samples.GroupBy(GetSeriesKey).ToDictionary(same => same.Key, same => same.Last().Value);
        (_now, _seconds) = (now, between.TotalSeconds);
    }

    /// <summary>Compares two scrapes. Returns null if either is missing or failed.</summary>
    public static CounterDeltas? Between(MetricsScrape? before, MetricsScrape now, TimeProvider time)
    {
        if (before is null or { Failure: not null } || now.Failure is not null) return null;
        var between = time.GetElapsedTime(before.At, now.At);
        return between > TimeSpan.Zero ? new CounterDeltas(before, now, between) : null;
    }

    /// <summary>Returns each series of a counter with its rate per second.</summary>
    public IEnumerable<(Sample Series, double PerSecond)> GetRates(string name) =>
        from sample in _now.Samples
        where sample.Name == name
        select (sample, GetIncrease(sample) / _seconds);

    // A lower value means that the process restarted and the counter was reset. A new series starts from 0.
    private double GetIncrease(Sample sample)
    {
        var before = _before.GetValueOrDefault(GetSeriesKey(sample));
        return sample.Value >= before ? sample.Value - before : sample.Value;
    }

    private static string GetSeriesKey(Sample sample) => string.Join('\0',
        sample.Labels.OrderBy(label => label.Key, StringComparer.Ordinal).Select(label => $"{label.Key}\0{label.Value}")
            .Prepend(sample.Name));
}
