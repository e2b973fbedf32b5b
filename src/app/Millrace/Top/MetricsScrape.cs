namespace Millrace.Top;

/// <summary>The result of scraping the metrics of one process.</summary>
/// <param name="At">The time of the response, from <see cref="TimeProvider.GetTimestamp"/>.</param>
/// <param name="Samples">The samples of the displayed metrics. Empty if the scrape failed.</param>
/// <param name="Failure">The error text, which is displayed after the URL, or null if the scrape succeeded.</param>
internal sealed record MetricsScrape(Uri Address, long At, IReadOnlyList<Sample> Samples, string? Failure)
{
    /// <summary>Returns the sum of all series of a gauge, or null if the process does not report the gauge.</summary>
    public double? Sum(string name)
    {
        double? sum = null;
        foreach (var sample in Samples)
        {
            if (sample.Name == name) sum = (sum ?? 0) + sample.Value;
        }
        return sum;
    }
}
