using System.Globalization;

namespace Millrace.Top;

/// <summary>Reads quantiles off a histogram's buckets, as Prometheus' <c>histogram_quantile</c> does. Pure.</summary>
internal static class Quantile
{
    /// <summary>The value that a share of all is below.</summary>
    /// <param name="share">0 to 1.</param>
    /// <param name="buckets">How many are at most as long as each bound: what its label <c>le</c> says.</param>
    /// <returns>Null when there is nothing in them; the last finite bound when it is beyond that.</returns>
    public static double? Of(double share, IReadOnlyDictionary<string, double> buckets)
    {
        var ordered = buckets.Select(bucket => (Bound: BoundOf(bucket.Key), Count: bucket.Value))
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

    private static double BoundOf(string text) => text == "+Inf"
        ? double.PositiveInfinity
        : double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var bound) ? bound : double.NaN;
}
