namespace Millrace.Edge.Delivery;

/// <summary>
/// One picture under way, for all who ask for it meanwhile. Each stage runs once, when the first waits for it; who
/// gives up waiting leaves it to the others, and the last ends it.
/// </summary>
internal sealed class ImageOperation : IAsyncDisposable
{
    private readonly CancellationTokenSource _gone = new();
    private readonly Lazy<Task<InspectedSource>> _seen;
    private readonly Lazy<Task<ImageResult>> _made;

    /// <summary>Begins nothing yet.</summary>
    /// <param name="inspection">Its first stage.</param>
    /// <param name="making">Its second.</param>
    /// <param name="request">The first that asks.</param>
    /// <param name="name">Its name in logs and traces.</param>
    /// <param name="mayBeKnown">Whether the first may be content with its source being as it was.</param>
    /// <param name="whenMade">Called once it is over, before anybody is answered.</param>
    public ImageOperation(
        SourceInspector inspection, ImageProducer making, ImageRequest request, OperationIdentity name, bool mayBeKnown,
        Action<ImageOperation> whenMade)
    {
        _seen = new(async () =>
        {
            // Whoever comes second waits for the task, not for this thread.
            await Task.Yield();
            return await inspection.InspectAsync(request, name, mayBeKnown, _gone.Token);
        });
        _made = new(async () =>
        {
            await Task.Yield();
            try
            {
                var seen = await _seen.Value;
                // It is as it was, and somebody has not got it.
                if (seen is { Problem: null, Upload: null, Cached: null })
                    seen = await inspection.ReadAsync(request, name, _gone.Token);
                return await making.ProduceAsync(request, seen, _gone.Token);
            }
            finally
            {
                whenMade(this);
            }
        });
    }

    /// <summary>Requests that have it; changed by <see cref="SingleFlight"/> alone.</summary>
    public int Holders { get; set; }

    /// <summary>
    /// Whether there is nothing to wait for: its source was looked at, and nobody wanted more. Who comes now looks
    /// again.
    /// </summary>
    public bool IsFinished => !_made.IsValueCreated && _seen is { IsValueCreated: true, Value.IsCompleted: true };

    /// <summary>The source, once it was looked at.</summary>
    /// <param name="cancellationToken">Gives up waiting.</param>
    public Task<InspectedSource> InspectAsync(CancellationToken cancellationToken) =>
        _seen.Value.WaitAsync(cancellationToken);

    /// <summary>The picture, once it is made; belongs to the work.</summary>
    /// <param name="cancellationToken">Gives up waiting.</param>
    public Task<ImageResult> ProduceAsync(CancellationToken cancellationToken) =>
        _made.Value.WaitAsync(cancellationToken);

    /// <summary>Nobody has it any more: ends what still runs, and gives everything back.</summary>
    public async ValueTask DisposeAsync()
    {
        await _gone.CancelAsync();
        await EndAsync(_made);
        await EndAsync(_seen);
        _gone.Dispose();
    }

    private static async Task EndAsync<T>(Lazy<Task<T>> stage)
        where T : IDisposable
    {
        if (!stage.IsValueCreated) return;
        // Whoever waited for it was told how it failed.
        await ((Task)stage.Value).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stage.Value.IsCompletedSuccessfully) (await stage.Value).Dispose();
    }
}

/// <summary>What a work is called in logs and traces: by the first request that asked for it.</summary>
internal readonly record struct OperationIdentity(string Job, string TraceParent);

/// <summary>Begins works.</summary>
internal sealed class ImageOperationFactory(SourceInspector inspection, ImageProducer making)
{
    /// <summary>Begins one; parameters as of <see cref="ImageOperation"/>.</summary>
    public ImageOperation Begin(
        ImageRequest request, OperationIdentity name, bool mayBeKnown, Action<ImageOperation> whenMade) =>
        new(inspection, making, request, name, mayBeKnown, whenMade);
}
