namespace Millrace.Core.Http;

/// <summary>
/// Sends only as many large bodies concurrently as the uplink can carry. Otherwise, each of them could fall below an
/// edge's minimum rate, and all would fail. The first is sent alone, and each success measures the uplink again.
/// </summary>
public sealed class UploadPacingHandler(HttpMessageHandler inner, TimeProvider time) : DelegatingHandler(inner)
{
    // The duration of a smaller request depends more on the latency than on the uplink.
    private const int LargeBytesMin = 128 * 1024;

    // Twice an edge's minimum rate, because connections do not share an uplink evenly.
    private const double BytesPerSecondEach = 32_000;

    private readonly Lock _lock = new();
    private TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private double _uplinkBytesPerSecond;
    private int _inFlight;

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var bytes = request.Content?.Headers.ContentLength ?? 0;
        if (bytes < LargeBytesMin) return await base.SendAsync(request, cancellationToken);
        while (TryEnter() is { } finished) await finished.WaitAsync(cancellationToken);
        var start = time.GetTimestamp();
        var bytesPerSecond = 0.0;
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (response.IsSuccessStatusCode) bytesPerSecond = bytes / time.GetElapsedTime(start).TotalSeconds;
            return response;
        }
        finally
        {
            Leave(bytesPerSecond);
        }
    }

    /// <returns>Null if the upload can start, or else a task that completes when another upload has finished.</returns>
    private Task? TryEnter()
    {
        lock (_lock)
        {
            var isFull = _inFlight > 0 && (_inFlight + 1) * BytesPerSecondEach > _uplinkBytesPerSecond;
            if (isFull) return _finished.Task;
            _inFlight++;
            return null;
        }
    }

    private void Leave(double bytesPerSecond)
    {
        lock (_lock)
        {
            _uplinkBytesPerSecond = _inFlight * bytesPerSecond;
            _inFlight--;
            _finished.SetResult();
            _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
