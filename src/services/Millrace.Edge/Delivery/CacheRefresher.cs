using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Millrace.Edge.Conversion;
using Millrace.Edge.Delivery.Cache;

namespace Millrace.Edge.Delivery;

/// <summary>
/// Makes kept pictures again whose sources may have changed, behind the answers that show the old ones: each once at a
/// time. What is converted for it is recorded as any picture that is made. Safe for any number of threads.
/// </summary>
internal sealed partial class CacheRefresher(
    ImageOperationFactory works, ImageCache cache, RequestMetering usage, TimeProvider time,
    ILogger<CacheRefresher> log)
    : IAsyncDisposable
{
    // Further ones are begun by whoever asks next.
    private const int OpenMax = 64;

    private readonly Lock _lock = new();
    private readonly Dictionary<ImageKey, Task> _open = [];
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Begins with a picture, unless that is under way or too many are.</summary>
    public void Begin(ImageRequest request)
    {
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested || _open.Count >= OpenMax || _open.ContainsKey(request.Key)) return;
            _open[request.Key] = RunAsync(request with { IsRefresh = true });
        }
    }

    public async ValueTask DisposeAsync()
    {
        Task[] open;
        lock (_lock)
        {
            _stopping.Cancel();
            open = [.. _open.Values];
        }
        await Task.WhenAll(open);
        _stopping.Dispose();
    }

    [SuppressMessage("Design", "CA1031", Justification = "Background task: the next request starts another refresh.")]
    private async Task RunAsync(ImageRequest request)
    {
        // The answer does not wait for this.
        await Task.Yield();
        try
        {
            await RefreshAsync(request);
        }
        catch (OperationCanceledException) when (_stopping.IsCancellationRequested)
        {
            // What was kept is there after the next start.
        }
        catch (Exception exception)
        {
            LogFailed(exception);
        }
        finally
        {
            lock (_lock) _open.Remove(request.Key);
        }
    }

    private async Task RefreshAsync(ImageRequest request)
    {
        var name = new OperationIdentity(Guid.CreateVersion7(time.GetUtcNow()).ToString(), "");
        await using var work = works.Begin(request, name, mayBeKnown: true, _ => { });
        var made = await work.ProduceAsync(_stopping.Token);
        if (made.Image is not { } image || !made.TryClaimConversion()) return;
        usage.RecordConversion(made.Seen.Call, image);
        await cache.FlushAsync();
    }

    [LoggerMessage(3107, LogLevel.Error, "Failed to refresh a cached image")]
    private partial void LogFailed(Exception exception);
}
