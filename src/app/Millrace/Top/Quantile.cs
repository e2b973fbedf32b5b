using System.Globalization;

namespace Millrace.Top;

/// <summary>
/// Estimates quantiles from histogram buckets in the same way as the Prometheus <c>histogram_quantile</c> function.
/// </summary>
internal static class Quantile
{
    /// <summary>Estimates a quantile.</summary>
    /// <param name="share">The quantile, from 0 to 1.</param>
    /// <param name="buckets">Cumulative counts, keyed by the value of the <c>le</c> label.</param>
    /// <returns>
    /// Null if the histogram is empty, or the highest finite bound if the quantile exceeds that bound.
    /// </returns>
    public static double? Estimate(double share, IReadOnlyDictionary<string, double> buckets)
    {
        var ordered = buckets.Select(bucket => (Bound: ParseBound(bucket.Key), Count: bucket.Value))
            .Where(bucket => !double.IsNaN(bucket.Bound)).OrderBy(bucket => bucket.Bound).ToList();
        if (ordered.Count == 0 || ordered[^1].Count <= 0) return null;
        var rank = share * ordered[^1].Count;
        var (below, countBelow) = (0.0, 0.0);
        foreach (var (bound, count) in ordered)
        {
            if (double.IsInfinity(bound)) return below;
            if (count >= rank && count > countBelow)
                return below + ((bound - below) * (rank - countBelow) / (count - countBelow));
            (below, countBelow) = (bound, count);
        }
        return below;
    }

    private static double ParseBound(string text) => text == "+Inf"
        ? double.PositiveInfinity
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var bound) ? bound : double.NaN;
}
