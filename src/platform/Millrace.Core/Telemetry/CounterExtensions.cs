using System.Diagnostics.Metrics;

namespace Millrace.Core.Telemetry;

/// <summary>
/// Initializes counters to 0 for every possible tag value. Otherwise a time series would first appear with a value of
/// 1, and alerts based on its increase would miss the first event.
/// </summary>
public static class CounterExtensions
{
    /// <summary>Initializes a counter that has no tags.</summary>
    public static Counter<long> InitializeToZero(this Counter<long> counter)
    {
        counter.Add(0);
        return counter;
    }

    /// <summary>Initializes a counter for every value of one tag.</summary>
    public static Counter<long> InitializeToZero(
        this Counter<long> counter, string tag, params IEnumerable<string> values)
    {
        foreach (var value in values) counter.Add(0, new KeyValuePair<string, object?>(tag, value));
        return counter;
    }

    /// <summary>Initializes a counter for every given combination of two tags.</summary>
    public static Counter<long> InitializeToZero(
        this Counter<long> counter, (string First, string Second) tags,
        IEnumerable<(string First, string Second)> values)
    {
        foreach (var (first, second) in values)
            counter.Add(0, new(tags.First, first), new KeyValuePair<string, object?>(tags.Second, second));
        return counter;
    }
}
