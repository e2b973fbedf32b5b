namespace Millrace.Bench.Serving;

/// <summary>Prints each figure of this build beside that of the baseline, and beside that of nginx.</summary>
internal static class CostTable
{
    public static void PrintHeader() => new Table(
        "figure", "this build", "baseline", "ratio to baseline", "nginx", "ratio to nginx").PrintHeader();

    /// <param name="builds">The figure of each round, for this build and optionally for the baseline.</param>
    /// <param name="reference">The figure of each round for nginx, or null.</param>
    public static void PrintRow(
        string name, IEnumerable<IEnumerable<double>> builds, IEnumerable<double>? reference = null)
    {
        var series = builds.Select(build => build.ToList()).ToList();
        var (baseline, nginx) = (Compare(series.ElementAtOrDefault(1)), Compare(reference?.ToList()));
        Table.PrintRow([name, Statistics.Median(series[0]), .. baseline, .. nginx]);

        object[] Compare(List<double>? other) =>
            other is null ? ["-", "-"] : [Statistics.Median(other), Statistics.Ratio(series[0], other)];
    }
}
