using System.Collections.Concurrent;
using System.Net;
using Millrace.Harness.Load;

namespace Millrace.Bench.Fairness;

/// <summary>
/// Open-loop load for one tenant: requests are sent at a fixed rate regardless of the responses. When too many requests
/// are in flight, further requests are counted as sent and failed.
/// </summary>
internal sealed class PacedLoad(Uri address, string key, double perSecond, TimeProvider time) : IDisposable
{
    private const int OpenMax = 500;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(5);

    private readonly ApiClient _client = new(() => [address], TimeSpan.FromSeconds(20));
    private readonly ConcurrentQueue<(HttpStatusCode Status, double Milliseconds)> _responses = new();

    public int Sent { get; private set; }

    public IReadOnlyCollection<(HttpStatusCode Status, double Milliseconds)> Responses => _responses;

    /// <summary>Sends requests for the given duration and waits for the responses.</summary>
    public async Task RunAsync(TimeSpan span, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        var (start, sent, open) = (time.GetTimestamp(), 0, new List<Task>());
        while (time.GetElapsedTime(start) is var now && now < span)
        {
            open.RemoveAll(task => task.IsCompletedSuccessfully);
            for (; sent < now.TotalSeconds * perSecond; sent++)
            {
                if (open.Count < OpenMax) open.Add(SendAsync(cancellationToken));
            }
            await timer.WaitForNextTickAsync(cancellationToken);
        }
        await Task.WhenAll(open);
        Sent += sent;
    }

    /// <summary>Clears the recorded results.</summary>
    public void Reset()
    {
        Sent = 0;
        _responses.Clear();
    }

    public void Dispose() => _client.Dispose();

    private async Task SendAsync(CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var reply = await _client.SendAsync(
            HttpMethod.Post, address.PathAndQuery, key, BenchEdge.FakeImage.Bytes, null, cancellationToken);
        // A request without a response still counts as sent.
        if (reply.Status != 0)
            _responses.Enqueue(((HttpStatusCode)reply.Status, time.GetElapsedTime(began).TotalMilliseconds));
    }
}
