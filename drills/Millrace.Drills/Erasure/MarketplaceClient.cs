using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Millrace.Drills.Loading;
using Millrace.Harness.Load;

namespace Millrace.Drills.Erasure;

/// <summary>Sends one tenant's requests, and repeats them while edges are killed. Thread-safe.</summary>
/// <param name="pair">The tenant's signing pair, as management has returned it.</param>
internal sealed class MarketplaceClient(
    IReadOnlyList<Uri> edges, Caller caller, JsonNode pair, TimeProvider time, CancellationToken cancellationToken)
    : IDisposable
{
    // After a crash, a request with the same idempotency key gets 409 for a minute.
    private static readonly TimeSpan RetryLimit = TimeSpan.FromMinutes(4);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    private readonly ApiClient _client = new();
    private int _next;

    public IReadOnlyList<Uri> Edges => edges;

    public string Tenant => caller.Tenant;

    /// <summary>Sends one request to one edge.</summary>
    public async Task<Reply> SendAsync(
        Uri edge, HttpMethod method, string path, HttpContent? content = null,
        params (string Name, string Value)[] headers)
    {
        using var request = new HttpRequestMessage(method, new Uri(edge, path)) { Content = content };
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        return await _client.SendAsync(request, caller.Key, cancellationToken);
    }

    /// <summary>Runs an exchange with the edges in rotation, until it gets a response that is not transient.</summary>
    /// <exception cref="HttpRequestException">The response is an error.</exception>
    public async Task<Reply> RetryAsync(string what, Func<Uri, Task<Reply>> exchange)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var reply = await exchange(edges[Interlocked.Increment(ref _next) % edges.Count]);
            if (reply.Status is >= 200 and < 400) return reply;
            var isTransient = reply.Status is 0 or 409 or 429 or >= 500;
            if (!isTransient || time.GetElapsedTime(start) > RetryLimit)
                throw new HttpRequestException($"{what} failed: {reply} {reply.Detail}");
            await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }

    public Task<Reply> GetAsync(string path) =>
        RetryAsync($"GET {path}", edge => SendAsync(edge, HttpMethod.Get, path, null, ("Prefer", "wait=20")));

    public Task<Reply> PutAsync(string path, byte[] file) => ChangeAsync(
        HttpMethod.Put, path, () => new ByteArrayContent(file));

    public Task<Reply> PostAsync(string path, object body) => ChangeAsync(
        HttpMethod.Post, path, () => JsonContent.Create(body));

    /// <summary>Creates a tus upload at an upload URL, and sends its first bytes.</summary>
    public Task<Reply> UploadWithTusAsync(string url, byte[] file, int sentBytes) => RetryAsync("tus", async edge =>
    {
        var version = ("Tus-Resumable", "1.0.0");
        var created = await SendAsync(
            edge, HttpMethod.Post, url, null, version,
            ("Upload-Length", file.Length.ToString(CultureInfo.InvariantCulture)));
        if (created.Location is not { } location) return created;
        using var part = new ByteArrayContent(file, 0, sentBytes);
        part.Headers.ContentType = new("application/offset+octet-stream");
        var upload = new Uri(new Uri(edge, url), location).PathAndQuery;
        return await SendAsync(edge, HttpMethod.Patch, upload, part, version, ("Upload-Offset", "0"));
    });

    /// <summary>Returns the path of a signed image URL.</summary>
    public string SignUrl(string options, string original)
    {
        var path = $"/{options}/plain/original:///{original}";
        byte[] message = [.. Convert.FromHexString((string)pair["salt"]!), .. Encoding.UTF8.GetBytes(path)];
        var signature = HMACSHA256.HashData(Convert.FromHexString((string)pair["key"]!), message);
        return $"/t/{caller.Tenant}/{Base64Url.EncodeToString(signature)}{path}";
    }

    public void Dispose() => _client.Dispose();

    private Task<Reply> ChangeAsync(HttpMethod method, string path, Func<HttpContent> createContent)
    {
        var key = ("Idempotency-Key", RandomNumberGenerator.GetHexString(32));
        return RetryAsync($"{method} {path}", edge => SendAsync(edge, method, path, createContent(), key));
    }
}
