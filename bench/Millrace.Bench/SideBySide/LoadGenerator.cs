using System.Collections.Concurrent;
using System.Net.Http.Headers;

namespace Millrace.Bench.SideBySide;

/// <summary>The measurements of one round of load.</summary>
/// <param name="Elapsed">Time from the first request to the last response.</param>
/// <param name="Milliseconds">Latency of each request, including reading the response body.</param>
/// <param name="BytesOut">Total size of the responses.</param>
internal sealed record LoadRun(TimeSpan Elapsed, IReadOnlyCollection<double> Milliseconds, long BytesOut)
{
    public double PerSecond => Milliseconds.Count / Elapsed.TotalSeconds;
}

/// <summary>
/// A closed-loop load generator, in which each client has one request in flight. Requests with a photo use POST, and
/// the others use GET.
/// </summary>
/// <param name="authorizations">Authorization header values that POST requests use in rotation.</param>
internal sealed class LoadGenerator(TimeProvider time, params string[] authorizations) : IDisposable
{
    private static readonly MediaTypeHeaderValue AnyBytes = new("application/octet-stream");

    private readonly HttpClient _client = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false })
    {
        Timeout = TimeSpan.FromSeconds(60),
    };

    private int _posts;

    public async Task<LoadRun> RunAsync(
        Func<int, (Uri Address, Photo? Photo)> request, int requests, int concurrency,
        CancellationToken cancellationToken)
    {
        var milliseconds = new ConcurrentBag<double>();
        var (next, bytes) = (-1, 0L);
        var start = time.GetTimestamp();
        await Task.WhenAll(Enumerable.Range(0, concurrency).Select(_ => WorkAsync()));
        return new LoadRun(time.GetElapsedTime(start), milliseconds, bytes);

        async Task WorkAsync()
        {
            while (Interlocked.Increment(ref next) is var index && index < requests)
            {
                var (address, photo) = request(index);
                var sent = time.GetTimestamp();
                var result = await SendAsync(address, photo, cancellationToken);
                milliseconds.Add(time.GetElapsedTime(sent).TotalMilliseconds);
                Interlocked.Add(ref bytes, result.Length);
            }
        }
    }

    /// <summary>Posts the photo, or sends a GET request if there is no photo, and returns the response body.</summary>
    public Task<byte[]> SendAsync(Uri address, Photo? photo, CancellationToken cancellationToken) => photo is null
        ? GetAsync(address, cancellationToken)
        : ConvertAsync(address, photo, cancellationToken);

    /// <summary>Posts a photo and returns the response body.</summary>
    /// <exception cref="HttpRequestException">The response has an error status.</exception>
    public async Task<byte[]> ConvertAsync(Uri address, Photo photo, CancellationToken cancellationToken)
    {
        using var content = new ByteArrayContent(photo.Bytes);
        content.Headers.ContentType = AnyBytes;
        using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = content };
        if (authorizations.Length > 0)
        {
            var turn = (uint)Interlocked.Increment(ref _posts) % authorizations.Length;
            request.Headers.TryAddWithoutValidation("Authorization", authorizations[turn]);
        }
        using var response = await _client.SendAsync(request, cancellationToken);
        response.EnsureSuccessStatusCode();
        return await response.Content.ReadAsByteArrayAsync(cancellationToken);
    }

    /// <summary>Sends a GET request and returns the response body.</summary>
    /// <exception cref="HttpRequestException">The response has an error status.</exception>
    public Task<byte[]> GetAsync(Uri address, CancellationToken cancellationToken) =>
        _client.GetByteArrayAsync(address, cancellationToken);

    public void Dispose() => _client.Dispose();
}
