using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;

namespace Millrace.Harness.Load;

/// <summary>
/// The HTTP client of all drills, checks and benchmarks. Requests for a path go to the edges in rotation, and fail over
/// only if they could not be sent or the edge reports that it cannot serve. Requests for a URL are sent once.
/// </summary>
internal sealed class ApiClient : IDisposable
{
    private const string ProblemPrefix = "urn:millrace:problem:";
    private const int QuotedBytesMax = 200;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    // Longer than an edge's longest response time, so a timeout means that no response will come.
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(35);
    private readonly Func<IReadOnlyList<Uri>>? _edges;
    private readonly HttpClient _client;
    private int _next;

    /// <param name="edges">Returns the current public URLs of the edges, or null if each request has a URL.</param>
    /// <param name="timeout">The response timeout. Default: 35 s.</param>
    /// <param name="certificate">The certificate to trust for HTTPS.</param>
    public ApiClient(
        Func<IReadOnlyList<Uri>>? edges = null, TimeSpan? timeout = null, X509Certificate2? certificate = null)
    {
        _edges = edges;
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            ConnectCallback = edges is null ? null : ConnectAsync,
            EnableMultipleHttp2Connections = true,
        };
        if (certificate is not null)
        {
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { certificate },
                RevocationMode = X509RevocationMode.NoCheck,
            };
        }
        _client = new HttpClient(handler) { Timeout = timeout ?? DefaultTimeout };
    }

    /// <summary>
    /// Whether to fail over only if an edge is unreachable or stopping, which leaves all other retries to the edges.
    /// </summary>
    public bool IsStrict { get; init; }

    /// <summary>Uploads an image for an interactive conversion.</summary>
    public Task<Reply> ConvertAsync(string key, byte[] image, string query, CancellationToken cancellationToken) =>
        SendAsync(HttpMethod.Post, "/v1/images:convert?" + query, key, image, null, cancellationToken);

    /// <summary>Sends a request, failing over to other edges if necessary.</summary>
    public async Task<Reply> SendAsync(
        HttpMethod method, string path, string key, byte[]? body, string? idempotencyKey,
        CancellationToken cancellationToken)
    {
        var edges = _edges!();
        var first = (uint)Interlocked.Increment(ref _next);
        var reply = new Reply(0, Reply.NotSent, "", []);
        for (var i = 0; i < edges.Count && (IsStrict ? reply.IsEdgeDown : reply.ShouldFailOver); i++)
        {
            using var request = new HttpRequestMessage(method, new Uri(edges[(int)((first + i) % edges.Count)], path));
            // As in a browser, HTTP/2 is used only with TLS.
            request.Version = HttpVersion.Version20;
            request.Headers.Accept.ParseAdd(method == HttpMethod.Get ? "application/json, image/*" : "*/*");
            if (idempotencyKey is not null)
                request.Headers.TryAddWithoutValidation("Idempotency-Key", $"\"{idempotencyKey}\"");
            if (body is not null) request.Content = CreateContent(body);
            var earlier = reply.Detail;
            reply = await SendAsync(request, key, cancellationToken);
            if (reply.Detail != "" && earlier != "") reply = reply with { Detail = $"{earlier}; then {reply.Detail}" };
        }
        return reply;
    }

    /// <summary>Sends a POST request if there is a body, and a GET request otherwise.</summary>
    public async Task<Reply> SendAsync(Uri url, string? key, byte[]? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, url);
        if (body is not null) request.Content = CreateContent(body);
        return await SendAsync(request, key, cancellationToken);
    }

    /// <summary>Sends a request once, with an API key if there is one.</summary>
    public async Task<Reply> SendAsync(HttpRequestMessage request, string? key, CancellationToken cancellationToken)
    {
        if (key is not null) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", key);
        var server = request.RequestUri!.Authority;
        try
        {
            using var response = await _client.SendAsync(request, cancellationToken);
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            var (code, detail) = (int)response.StatusCode < 400 ? ("", null) : ReadProblem(body);
            return new Reply((int)response.StatusCode, code, GetHeader("Millrace-Job"), body)
            {
                Detail = detail is null ? "" : $"{server}: {detail}",
                CacheStatus = GetHeader("Cache-Status"),
                Region = GetHeader("Millrace-Region"),
                Location = response.Headers.Location,
            };

            string GetHeader(string name) =>
                response.Headers.TryGetValues(name, out var values) ? string.Join(", ", values) : "";
        }
        catch (HttpRequestException exception)
        {
            var unsent = exception.HttpRequestError is HttpRequestError.ConnectionError;
            return new Reply(0, unsent ? Reply.NotSent : exception.HttpRequestError.ToString(), "", [])
            {
                Detail = $"{server}: {exception.GetBaseException().Message}",
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Reply(0, Reply.TimedOut, "", []) { Detail = $"{server}: no response within {_client.Timeout}" };
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    // The handler's ConnectTimeout is indistinguishable from a response timeout. This callback reports a connection
    // error instead, which proves that nothing was sent.
    private static async ValueTask<Stream> ConnectAsync(
        SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(ConnectTimeout);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, timeout.Token);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (Exception exception)
        {
            socket.Dispose();
            if (exception is not OperationCanceledException || cancellationToken.IsCancellationRequested) throw;
            throw new SocketException((int)SocketError.TimedOut);
        }
    }

    private static ByteArrayContent CreateContent(byte[] body)
    {
        var content = new ByteArrayContent(body);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        return content;
    }

    private static (string Code, string? Detail) ReadProblem(byte[] body)
    {
        try
        {
            using var problem = JsonDocument.Parse(body);
            var type = problem.RootElement.GetProperty("type").GetString();
            var detail = problem.RootElement.TryGetProperty("detail", out var text) ? text.ToString() : "";
            return (type?.Replace(ProblemPrefix, "", StringComparison.Ordinal) ?? "none", detail);
        }
        catch (Exception exception) when (exception is JsonException or KeyNotFoundException)
        {
            return ("no problem+json", Encoding.UTF8.GetString(body, 0, Math.Min(body.Length, QuotedBytesMax)));
        }
    }
}
