using System.Collections.Concurrent;

namespace Millrace.Region.Load;

/// <summary>Sends a fixed number of requests.</summary>
internal static class ClosedLoop
{
    /// <summary>Sends the requests from concurrent clients that each have one request in flight.</summary>
    /// <param name="send">Sends the request with the given index.</param>
    /// <param name="atCount">Called with the index before each request.</param>
    public static async Task<IReadOnlyList<ClientResponse>> RunAsync(
        int requests, int concurrency, Func<int, Task<ClientResponse>> send, Action<int>? atCount = null)
    {
        var answers = new ConcurrentQueue<ClientResponse>();
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, concurrency).Select(_ => WorkAsync()));
        return [.. answers];

        async Task WorkAsync()
        {
            while (Interlocked.Increment(ref next) is var index && index < requests)
            {
                atCount?.Invoke(index);
                answers.Enqueue(await send(index));
            }
        }
    }

    /// <summary>Starts requests at a constant rate, regardless of earlier responses.</summary>
    public static async Task<IReadOnlyList<ClientResponse>> AtRateAsync(
        int requests, int perSecond, Func<int, Task<ClientResponse>> send, TimeProvider time)
    {
        var start = time.GetTimestamp();
        var sent = new List<Task<ClientResponse>>(requests);
        for (var i = 0; i < requests; i++)
        {
            var due = TimeSpan.FromSeconds((double)i / perSecond) - time.GetElapsedTime(start);
            if (due > TimeSpan.Zero) await Task.Delay(due, time);
            sent.Add(send(i));
        }
        return await Task.WhenAll(sent);
    }
}
