using System.Net;

namespace Millrace.Top;

/// <summary>Asks members for their metrics, all at once.</summary>
internal sealed class MetricsClient : IDisposable
{
    private const int PageBytesMax = 32 * 1024 * 1024;
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time;

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        Timeout = TimeLimit,
        MaxResponseContentBufferSize = PageBytesMax,
    };

    /// <summary>Dials nobody yet.</summary>
    public MetricsClient(TimeProvider time) => _time = time;

    /// <summary>What each of them answers, in their order.</summary>
    public Task<MemberPage[]> ReadAsync(IReadOnlyList<Uri> members, CancellationToken cancellationToken) =>
        Task.WhenAll(members.Select(member => ReadAsync(member, cancellationToken)));

    public void Dispose() => _client.Dispose();

    private async Task<MemberPage> ReadAsync(Uri member, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await _client.GetAsync(new Uri(member, "/metrics"), cancellationToken);
            var text = await answer.Content.ReadAsStringAsync(cancellationToken);
            if (answer.StatusCode == HttpStatusCode.NotFound)
                return Failed(member, "has no metrics there: name the address that its --metrics-urls has");
            if (!answer.IsSuccessStatusCode) return Failed(member, $"answers {(int)answer.StatusCode}");
            return MetricsText.IsMetrics(text)
                ? new MemberPage(
                    member, _time.GetTimestamp(), MetricsText.Read(text, MetricNames.Prefixes), Failure: null)
                : Failed(member, "answers with something else than metrics: is it a member of Millrace?");
        }
        catch (HttpRequestException exception)
        {
            return Failed(member, $"does not answer: {exception.Message}");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return Failed(member, $"does not answer within {TimeLimit.TotalSeconds:0} s");
        }
    }

    private MemberPage Failed(Uri member, string failure) => new(member, _time.GetTimestamp(), [], failure);
}
