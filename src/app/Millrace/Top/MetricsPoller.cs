namespace Millrace.Top;

/// <summary>Scrapes processes repeatedly and compares each scrape with the previous one.</summary>
internal sealed class MetricsPoller(IReadOnlyList<Uri> members, TimeSpan interval, TimeProvider time) : IDisposable
{
    private readonly MetricsClient _client = new(time);
    private MetricsScrape[] _last = [];

    /// <summary>
    /// Returns the next overview. The first call scrapes immediately; later calls wait for the interval first.
    /// </summary>
    public async Task<Overview> NextAsync(CancellationToken cancellationToken)
    {
        if (_last.Length > 0) await Task.Delay(interval, time, cancellationToken);
        var pages = await _client.ReadAsync(members, cancellationToken);
        var overview = Overview.Create(_last, pages, time);
        _last = pages;
        return overview;
    }

    public void Dispose() => _client.Dispose();
}
