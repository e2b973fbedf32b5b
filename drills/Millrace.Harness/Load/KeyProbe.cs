namespace Millrace.Harness.Load;

/// <summary>Tests whether an edge accepts an API key, without converting an image.</summary>
internal sealed class KeyProbe(TimeProvider time) : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private readonly ApiClient _client = new();

    /// <summary>Sends a request without an image. A 400 response means that the key was accepted.</summary>
    /// <exception cref="InvalidOperationException">The response has an unexpected status.</exception>
    public async Task<bool> IsAcceptedAsync(Uri edge, string key, CancellationToken cancellationToken)
    {
        var reply = await _client.SendAsync(new Uri(edge, "/v1/images:convert?width=1"), key, [], cancellationToken);
        return reply.Status switch
        {
            400 => true,
            401 or 429 => false,
            _ => throw new InvalidOperationException($"{edge} returned {reply} for an empty request."),
        };
    }

    /// <summary>Polls until the edge accepts or rejects the key, as specified.</summary>
    /// <returns>The elapsed time.</returns>
    /// <exception cref="TimeoutException">The time limit was exceeded.</exception>
    public async Task<TimeSpan> WaitUntilAsync(
        Uri edge, string key, bool taken, TimeSpan limit, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (await IsAcceptedAsync(edge, key, cancellationToken) != taken)
        {
            if (time.GetElapsedTime(start) > limit)
                throw new TimeoutException($"A key change did not reach {edge} within {limit.TotalSeconds:0} s.");
            await Task.Delay(Interval, time, cancellationToken);
        }
        return time.GetElapsedTime(start);
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();
}
