using System.Diagnostics.Metrics;

namespace Millrace.Core.Telemetry;

/// <summary>
/// Has counters begin at 0 with every value that their tags may have: a series that appears with its first event has
/// not risen, and no alert sees it.
/// </summary>
public static class CounterStart
{
    /// <summary>Begins a counter without tags.</summary>
    public static Counter<long> FromZero(this Counter<long> counter)
    {
        counter.Add(0);
        return counter;
    }

    /// <summary>Begins a counter with one tag.</summary>
    /// <param name="counter">To begin.</param>
    /// <param name="tag">Its name.</param>
    /// <param name="values">All that it may have.</param>
    public static Counter<long> FromZero(this Counter<long> counter, string tag, params IEnumerable<string> values)
    {
        foreach (var value in values) counter.Add(0, new KeyValuePair<string, object?>(tag, value));
        return counter;
    }

    /// <summary>Begins a counter with two tags.</summary>
    /// <param name="counter">To begin.</param>
    /// <param name="tags">Their names.</param>
    /// <param name="values">All that they may have together.</param>
    public static Counter<long> FromZero(
        this Counter<long> counter, (string First, string Second) tags,
        IEnumerable<(string First, string Second)> values)
    {
        foreach (var (first, second) in values)
            counter.Add(0, new(tags.First, first), new KeyValuePair<string, object?>(tags.Second, second));
        return counter;
    }
}
