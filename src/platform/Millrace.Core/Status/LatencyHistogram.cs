namespace Millrace.Core.Status;

/// <summary>
/// The buckets in which edges count response times. The first bucket ends at 0.25 ms, the upper bound doubles every
/// four buckets, and the last bucket also contains all times above its bound of 220 s. The bounds are part of the
/// protocol.
/// </summary>
public static class LatencyHistogram
{
    public const int Length = 80;

    private const double FirstBoundSeconds = 0.00025;
    private const double BucketsPerDoubling = 4;

    public static int GetBucket(TimeSpan latency) => (int)Math.Clamp(
        Math.Ceiling(BucketsPerDoubling * Math.Log2(Math.Max(1, latency.TotalSeconds / FirstBoundSeconds))),
        0, Length - 1);

    /// <summary>Estimates a quantile in seconds by interpolation. Returns null if the histogram is empty.</summary>
    /// <param name="quantile">Greater than 0 and at most 1.</param>
    public static double? Estimate(IReadOnlyList<long> counts, double quantile)
    {
        var rank = quantile * counts.Sum();
        for (var bucket = 0; bucket < counts.Count; bucket++)
        {
            if (counts[bucket] > 0 && rank <= counts[bucket])
                return FirstBoundSeconds * Math.Pow(2, (bucket - 1 + (rank / counts[bucket])) / BucketsPerDoubling);
            rank -= counts[bucket];
        }
        return null;
    }
}
