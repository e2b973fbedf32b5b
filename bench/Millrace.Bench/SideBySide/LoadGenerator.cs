using System.Collections.Concurrent;
using Millrace.Harness.Load;

namespace Millrace.Bench.SideBySide;

/// <summary>The result of one request.</summary>
/// <param name="Status">The HTTP status, or 0 if the request was not sent or received no response.</param>
/// <param name="Milliseconds">The latency, including reading the response body.</param>
internal readonly record struct MeasuredRequest(int Status, double Milliseconds);

/// <summary>The measurements of one round of closed-loop load, in which every request succeeded.</summary>
/// <param name="Elapsed">Time from the first request to the last response.</param>
/// <param name="Milliseconds">Latency of each request, including reading the response body.</param>
/// <param name="BytesOut">Total size of the responses.</param>
internal sealed record LoadRun(TimeSpan Elapsed, IReadOnlyCollection<double> Milliseconds, long BytesOut)
{
    public double PerSecond => Milliseconds.Count / Elapsed.TotalSeconds;

    public double MedianMilliseconds => Statistics.Median(Milliseconds);

    public double P99Milliseconds => Statistics.Quantile(Milliseconds, 0.99);
}

/// <summary>
/// Measures the loads that <see cref="ClosedLoop"/> and <see cref="Pump"/> generate. Requests with a photo use POST,
/// and the others use GET. Each request in flight has its own connection. Thread-safe.
/// </summary>
internal sealed class LoadGenerator(TimeProvider time) : IDisposable
{
    private const int InFlightMax = 500;

    private readonly ApiClient _client = new(timeout: TimeSpan.FromSeconds(60));

    /// <summary>Sends requests from a number of clients, each of which has one request in flight.</summary>
    /// <exception cref="HttpRequestException">A request failed.</exception>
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

    /// <summary>
    /// Posts an image at a fixed rate, regardless of the responses. A request that is skipped because too many are in
    /// flight counts as failed.
    /// </summary>
    public async Task<IEnumerable<MeasuredRequest>> RunAtRateAsync(
        Uri address, string key, byte[] image, double perSecond, TimeSpan duration, CancellationToken cancellationToken)
    {
        var results = new ConcurrentBag<MeasuredRequest>();
        var pump = new Pump(InFlightMax, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(duration);
        await pump.RunAsync(() => perSecond, _ => MeasureAsync(), stop.Token);
        cancellationToken.ThrowIfCancellationRequested();
        return results.Concat(Enumerable.Repeat(new MeasuredRequest(Status: 0, Milliseconds: 0), pump.Skipped));

        async Task MeasureAsync()
        {
            var sent = time.GetTimestamp();
            var reply = await _client.SendAsync(address, key, image, cancellationToken);
            results.Add(new(reply.Status, time.GetElapsedTime(sent).TotalMilliseconds));
        }
    }

    /// <summary>Posts the photo, or sends a GET request if there is no photo, and returns the response body.</summary>
    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task<byte[]> SendAsync(Uri address, Photo? photo, CancellationToken cancellationToken) =>
        (await _client.SendAsync(address, null, photo?.Bytes, cancellationToken)).EnsureSuccess().Body;

    public void Dispose() => _client.Dispose();
}
