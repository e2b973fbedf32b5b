namespace Millrace.Bench;

/// <summary>Order statistics.</summary>
internal static class Statistics
{
    public static double Median(IEnumerable<double> values) => Quantile(values, 0.5);

    public static double GeometricMean(IEnumerable<double> values) => Math.Exp(values.Average(Math.Log));

    /// <summary>Returns the quantile of the values, using the nearest-rank method.</summary>
    public static double Quantile(IEnumerable<double> values, double part)
    {
        var sorted = values.Order().ToArray();
        if (sorted.Length == 0) return double.NaN;
        var rank = (int)Math.Ceiling(part * sorted.Length) - 1;
        return part == 0.5 && sorted.Length % 2 == 0
            ? (sorted[rank] + sorted[rank + 1]) / 2
            : sorted[Math.Clamp(rank, 0, sorted.Length - 1)];
    }

    /// <summary>Returns the median of the per-round ratios of two series.</summary>
    public static double Ratio(IEnumerable<double> ours, IEnumerable<double> theirs) =>
        Median(ours.Zip(theirs, (our, their) => our / their));
}
