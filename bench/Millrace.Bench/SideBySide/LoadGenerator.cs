using System.Collections.Concurrent;
using Millrace.Harness.Load;

namespace Millrace.Bench.SideBySide;

/// <summary>The measurements of one round of load.</summary>
/// <param name="Elapsed">Time from the first request to the last response.</param>
/// <param name="Milliseconds">Latency of each request, including reading the response body.</param>
/// <param name="BytesOut">Total size of the responses.</param>
internal sealed record LoadRun(TimeSpan Elapsed, IReadOnlyCollection<double> Milliseconds, long BytesOut)
{
    public double PerSecond => Milliseconds.Count / Elapsed.TotalSeconds;
}

/// <summary>Measures a closed-loop load. Requests with a photo use POST, and the others use GET.</summary>
internal sealed class LoadGenerator(TimeProvider time) : IDisposable
{
    private readonly ApiClient _client = new(timeout: TimeSpan.FromSeconds(60));

    public async Task<LoadRun> RunAsync(
        Func<int, (Uri Address, Photo? Photo)> request, int requests, int concurrency,
        CancellationToken cancellationToken)
    {
        var milliseconds = new ConcurrentBag<double>();
        var (bytes, start) = (0L, time.GetTimestamp());
        await new ClosedLoop(concurrency, time).RunAsync(requests, MeasureAsync, CancellationToken.None);
        return new LoadRun(time.GetElapsedTime(start), milliseconds, bytes);

        async Task MeasureAsync(int index)
        {
            var (address, photo) = request(index);
            var sent = time.GetTimestamp();
            var result = await SendAsync(address, photo, cancellationToken);
            milliseconds.Add(time.GetElapsedTime(sent).TotalMilliseconds);
            Interlocked.Add(ref bytes, result.Length);
        }
    }

    /// <summary>Posts the photo, or sends a GET request if there is no photo, and returns the response body.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task<byte[]> SendAsync(Uri address, Photo? photo, CancellationToken cancellationToken) =>
        (await _client.SendAsync(address, null, photo?.Bytes, cancellationToken)).EnsureSuccess().Body;

    public void Dispose() => _client.Dispose();
}
