using System.Collections.Concurrent;

namespace Millrace.Drills.FullRate;

/// <summary>The outcomes of the requests, by the second in which they were due. Thread-safe.</summary>
internal sealed class RateTimeline(int rate, int seconds)
{
    // Latencies are counted in steps of a millisecond, and the last step has all longer ones.
    private const int Steps = 2_001;

    private readonly int[][] _hits = [.. Enumerable.Range(0, seconds).Select(_ => new int[Steps])];

    /// <summary>The requests that are offered per second.</summary>
    public int Rate => rate;

    public int Seconds => seconds;

    public int[] Succeeded { get; } = new int[seconds];

    public int[] Failed { get; } = new int[seconds];

    public int[] Conversions { get; } = new int[seconds];

    public ConcurrentDictionary<string, int> Errors { get; } = [];

    /// <summary>The memory of the largest edge, in megabytes.</summary>
    public double?[] EdgeMegabytes { get; } = new double?[seconds];

    public List<(string Name, double From, double To)> Faults { get; } = [];

    public long Hits => _hits.Sum(second => (long)second.Sum());

    public void Add(int second, ImageOutcome outcome, TimeSpan latency, bool isPhoto)
    {
        Interlocked.Increment(ref (outcome.Error is null ? Succeeded : Failed)[second]);
        if (outcome.Error is { } error) Errors.AddOrUpdate(error, 1, (_, count) => count + 1);
        else if (outcome.IsHit) Interlocked.Increment(ref _hits[second][GetStep(latency)]);
        else if (isPhoto) Interlocked.Increment(ref Conversions[second]);
    }

    /// <summary>Returns a quantile of the hits' latency in milliseconds, or null if there were none.</summary>
    public double? GetHitLatency(double quantile, Range range)
    {
        var included = _hits[range];
        var remaining = quantile * included.Sum(second => (long)second.Sum());
        if (remaining == 0) return null;
        return Enumerable.Range(0, Steps).First(step => (remaining -= included.Sum(second => second[step])) <= 0);
    }

    private static int GetStep(TimeSpan latency) => (int)Math.Min(Steps - 1, Math.Ceiling(latency.TotalMilliseconds));
}
