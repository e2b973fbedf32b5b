using System.Net.Http.Headers;
using System.Text.Json;

namespace Millrace.Region.Load;

/// <summary>
/// Simulates a round-robin load balancer. A request moves to the next edge only if the first is unreachable or
/// stopping, because all other retries are the edge's responsibility.
/// </summary>
internal sealed class Balancer : IDisposable
{
    private const string ProblemPrefix = "urn:millrace:problem:";
    private readonly Func<IReadOnlyList<Uri>> _edges;
    private readonly TimeProvider _time;
    private readonly HttpClient _client;
    private int _next;

    /// <summary>Creates a load balancer.</summary>
    /// <param name="edges">Returns the current public URLs of the edges.</param>
    /// <param name="timeout">The response timeout.</param>
    public Balancer(Func<IReadOnlyList<Uri>> edges, TimeSpan timeout, TimeProvider time)
    {
        (_edges, _time) = (edges, time);
        var handler = new SocketsHttpHandler { UseProxy = false, UseCookies = false };
        _client = new HttpClient(handler) { Timeout = timeout };
    }

    /// <summary>Converts one image. Without a key, the tenant is identified by the Millrace-Tenant header.</summary>
    public async Task<ClientResponse> ConvertAsync(
        byte[] image, string query, string tenant, CancellationToken cancellationToken, string? key = null)
    {
        var start = _time.GetTimestamp();
        var edges = _edges();
        var first = Interlocked.Increment(ref _next);
        ClientResponse? answer = null;
        for (var i = 0; i < edges.Count; i++)
        {
            var edge = edges[(int)((uint)(first + i) % (uint)edges.Count)];
            answer = await SendAsync(edge, image, query, (tenant, key), cancellationToken);
            answer = answer with { Attempts = i + 1, Took = _time.GetElapsedTime(start) };
            if (answer.Code is not ("stopping" or "unreachable")) break;
        }
        return answer ?? throw new InvalidOperationException("There are no edges.");
    }

    public void Dispose() => _client.Dispose();

    private async Task<ClientResponse> SendAsync(
        Uri edge, byte[] image, string query, (string Tenant, string? Key) caller, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(edge, "/v1/images:convert?" + query));
        request.Content = new ByteArrayContent(image);
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        var tenant = caller.Tenant;
        if (caller.Key is { } key) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        else request.Headers.Add("Millrace-Tenant", tenant);
        try
        {
            using var response = await _client.SendAsync(request, cancellationToken);
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            var code = response.IsSuccessStatusCode ? "" : ReadErrorCode(body);
            var job = response.Headers.TryGetValues("Millrace-Job", out var ids) ? ids.First() : "";
            return new ClientResponse(tenant, (int)response.StatusCode, code, job, default, 1) { Bytes = body.Length };
        }
        catch (HttpRequestException exception)
        {
            var unreachable = exception.HttpRequestError == HttpRequestError.ConnectionError;
            var code = unreachable ? "unreachable" : exception.HttpRequestError.ToString();
            return new ClientResponse(tenant, 0, code, "", default, 1);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new ClientResponse(tenant, 0, "timeout", "", default, 1);
        }
    }

    private static string ReadErrorCode(byte[] body)
    {
        try
        {
            using var problem = JsonDocument.Parse(body);
            var type = problem.RootElement.GetProperty("type").GetString();
            return type?.Replace(ProblemPrefix, "", StringComparison.Ordinal) ?? "none";
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException)
        {
            return "no problem+json";
        }
    }
}
