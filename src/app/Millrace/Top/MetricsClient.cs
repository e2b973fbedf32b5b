using System.Net;
using Millrace.Connections;
using Millrace.Core.Http;

namespace Millrace.Top;

/// <summary>Scrapes the metrics of several processes concurrently.</summary>
internal sealed class MetricsClient : IDisposable
{
    private const int PageBytesMax = 32 * 1024 * 1024;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time;

    private readonly HttpClient _client = new(HttpHandlers.CreateInternal(CommandTls.Configure))
    {
        Timeout = TimeLimit,
        MaxResponseContentBufferSize = PageBytesMax,
    };

    public MetricsClient(TimeProvider time) => _time = time;

    /// <summary>Returns one scrape result per process, in the order given.</summary>
    public Task<MetricsScrape[]> ReadAsync(IReadOnlyList<Uri> members, CancellationToken cancellationToken) =>
        Task.WhenAll(members.Select(member => ReadAsync(member, cancellationToken)));

    public void Dispose() => _client.Dispose();

    private async Task<MetricsScrape> ReadAsync(Uri member, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _client.GetAsync(new Uri(member, "/metrics"), cancellationToken);
            var text = await answer.Content.ReadAsStringAsync(cancellationToken);
            if (answer.StatusCode == HttpStatusCode.NotFound)
                return Failed(member, "does not serve /metrics. Use the URL from the process's --metrics-urls option");
            if (!answer.IsSuccessStatusCode) return Failed(member, $"returned status {(int)answer.StatusCode}");
            return PrometheusTextParser.IsMetrics(text)
                ? new MetricsScrape(
                    member, _time.GetTimestamp(), PrometheusTextParser.Read(text, MetricNames.Prefixes), Failure: null)
                : Failed(member, "did not return Prometheus metrics. Check that it is a Millrace process");
        }
        catch (HttpRequestException exception)
        {
            return Failed(member, $"is unreachable: {CommandTls.Explain(exception, member)}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Failed(member, $"did not respond within {TimeLimit.TotalSeconds:0} s");
        }
    }

    private MetricsScrape Failed(Uri member, string failure) => new(member, _time.GetTimestamp(), [], failure);
}
