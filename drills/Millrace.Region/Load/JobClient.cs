using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;

namespace Millrace.Region.Load;

/// <summary>
/// A durable job client that follows the API's recommendations. It submits with an idempotency key, and retries on
/// another edge after a missing response or a 409, 429 or 5xx status.
/// </summary>
internal sealed class JobClient : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private readonly Func<IReadOnlyList<Uri>> _edges;
    private readonly TimeSpan _retryTimeout;
    private readonly TimeProvider _time;
    private readonly Func<string, string>? _keyOf;
    private readonly HttpClient _client;
    private int _next;

    /// <summary>Creates a client.</summary>
    /// <param name="edges">Returns the current public URLs of the edges.</param>
    /// <param name="timeout">How long to keep retrying.</param>
    /// <param name="keyOf">Returns a tenant's API key. Null if authentication is disabled.</param>
    public JobClient(
        Func<IReadOnlyList<Uri>> edges, TimeSpan timeout, TimeProvider time, Func<string, string>? keyOf = null)
    {
        (_edges, _retryTimeout, _time, _keyOf) = (edges, timeout, time, keyOf);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeSpan.FromSeconds(2),
        };
        _client = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(60) };
    }

    /// <summary>Number of retries, by reason.</summary>
    public ConcurrentDictionary<string, int> Retries { get; } = new();

    /// <summary>Submits a job.</summary>
    /// <returns>The ID of the accepted job.</returns>
    /// <exception cref="TimeoutException">The job was not accepted within the retry timeout.</exception>
    public async Task<Guid> SubmitAsync(
        byte[] image, string query, string tenant, string key, CancellationToken cancellationToken)
    {
        using var answer = await SendAsync(
            edge => Submission(edge, image, query, tenant, key),
            status => status is HttpStatusCode.Accepted or HttpStatusCode.OK, cancellationToken);
        return answer.RootElement.GetProperty("id").GetGuid();
    }

    /// <summary>Returns the status of a job.</summary>
    public Task<JsonDocument> GetStatusAsync(Guid job, string tenant, CancellationToken cancellationToken) =>
        SendAsync(edge => Get(edge, $"/v1/jobs/{job}", tenant, "application/json"), IsOk, cancellationToken);

    /// <summary>Returns the response body of a GET request.</summary>
    public Task<byte[]> FetchAsync(string path, string tenant, CancellationToken cancellationToken) =>
        SendAsync(edge => Get(edge, path, tenant, "*/*"), IsOk, Bytes, cancellationToken);

    /// <summary>Converts an image interactively and returns the result.</summary>
    public Task<byte[]> ConvertAsync(byte[] image, string query, string tenant, CancellationToken cancellationToken) =>
        SendAsync(edge => Post(edge, "/v1/images:convert?" + query, image, tenant), IsOk, Bytes, cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    private Task<JsonDocument> SendAsync(
        Func<Uri, HttpRequestMessage> make, Func<HttpStatusCode, bool> isWanted, CancellationToken cancellationToken) =>
        SendAsync(
            make, isWanted,
            async (response, token) => JsonDocument.Parse(await Bytes(response, token)), cancellationToken);

    private async Task<T> SendAsync<T>(
        Func<Uri, HttpRequestMessage> make, Func<HttpStatusCode, bool> isWanted,
        Func<HttpResponseMessage, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
        where T : class
    {
        var start = _time.GetTimestamp();
        while (true)
        {
            var edges = _edges();
            var edge = edges[(int)((uint)Interlocked.Increment(ref _next) % (uint)edges.Count)];
            var (got, trouble) = await TryAsync(() => make(edge), isWanted, read, cancellationToken);
            if (got is not null) return got;
            Retries.AddOrUpdate(trouble, 1, (_, before) => before + 1);
            if (_time.GetElapsedTime(start) > _retryTimeout)
                throw new TimeoutException($"Retries timed out: {trouble}");
            await Task.Delay(Pause, _time, cancellationToken);
        }
    }

    private async Task<(T? Got, string Trouble)> TryAsync<T>(
        Func<HttpRequestMessage> make, Func<HttpStatusCode, bool> isWanted,
        Func<HttpResponseMessage, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            using var request = make();
            using var response = await _client.SendAsync(request, cancellationToken);
            if (isWanted(response.StatusCode)) return (await read(response, cancellationToken), "");
            if (response.StatusCode is >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests
                or HttpStatusCode.Conflict)
            {
                return (null, ((int)response.StatusCode).ToString(CultureInfo.InvariantCulture));
            }
            var said = await response.Content.ReadAsStringAsync(cancellationToken);
            throw new InvalidOperationException($"{request.RequestUri} returned {response.StatusCode}: {said}");
        }
        catch (HttpRequestException exception)
        {
            return (null, exception.HttpRequestError.ToString());
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return (null, "timeout");
        }
    }

    private static Task<byte[]> Bytes(HttpResponseMessage response, CancellationToken cancellationToken) =>
        response.Content.ReadAsByteArrayAsync(cancellationToken);

    private static bool IsOk(HttpStatusCode status) => status == HttpStatusCode.OK;

    private HttpRequestMessage Submission(Uri edge, byte[] image, string query, string tenant, string key)
    {
        var request = Post(edge, "/v1/jobs?" + query, image, tenant);
        request.Headers.TryAddWithoutValidation("Idempotency-Key", $"\"{key}\"");
        return request;
    }

    private HttpRequestMessage Post(Uri edge, string path, byte[] image, string tenant)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, new Uri(edge, path))
        {
            Content = new ByteArrayContent(image),
        };
        request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        Identify(request, tenant);
        return request;
    }

    private HttpRequestMessage Get(Uri edge, string path, string tenant, string accept)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, new Uri(edge, path));
        Identify(request, tenant);
        request.Headers.Accept.ParseAdd(accept);
        return request;
    }

    private void Identify(HttpRequestMessage request, string tenant)
    {
        if (_keyOf is null) request.Headers.Add("Millrace-Tenant", tenant);
        else request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _keyOf(tenant));
    }
}
