using System.Diagnostics.Metrics;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.PurgeState;

namespace Millrace.Edge.Delivery.Pipeline;

/// <summary>
/// Runs the pipeline once for identical concurrent requests. The work is canceled when its last request leaves. A
/// request never joins work that has finished or that started before a matching purge. Thread-safe.
/// </summary>
internal sealed class SingleFlight
{
    private readonly ImagePipeline _pipeline;
    private readonly ImageCache _cache;
    private readonly Lock _lock = new();
    private readonly Dictionary<UInt128, Flight> _flights = [];
    private int _requests;

    public SingleFlight(ImagePipeline pipeline, ImageCache cache, IMeterFactory meters)
    {
        (_pipeline, _cache) = (pipeline, cache);
        var meter = meters.Create("Millrace.Edge");
        meter.CreateObservableUpDownCounter("millrace.pictures.works", () => Count().Flights, "{picture}",
            "Number of images currently being processed in response to image URL requests.");
        meter.CreateObservableUpDownCounter("millrace.pictures.requests", () => Count().Requests, "{request}",
            "Number of image URL requests that are waiting for a result or sending a response.");
    }

    /// <summary>Returns a result that satisfies the request. The caller must dispose it.</summary>
    public async Task<SharedResult> RunAsync(ImageWork work, CancellationToken cancellationToken)
    {
        var shared = await JoinAsync(work, needsBody: false, cancellationToken);
        if (shared.Result is not ImageResult.NotModified unchanged || work.Conditions.Match(unchanged.Representation))
            return shared;
        // The request that started the flight needed no body, but this request does.
        shared.Dispose();
        return await JoinAsync(work with { Conditions = default }, needsBody: true, cancellationToken);
    }

    private async Task<SharedResult> JoinAsync(ImageWork work, bool needsBody, CancellationToken cancellationToken)
    {
        var (flight, isFollower) = Enter(work, needsBody);
        try
        {
            if (!isFollower) flight.Start();
            return new(await flight.Result.WaitAsync(cancellationToken), isFollower, () => Leave(flight));
        }
        catch
        {
            Leave(flight);
            throw;
        }
    }

    private (Flight Flight, bool IsFollower) Enter(ImageWork work, bool needsBody)
    {
        var lease = _cache.Begin(work.Key, work.Request.GetLabels());
        lock (_lock)
        {
            _requests++;
            if (_flights.TryGetValue(work.Key, out var running) && running.CanJoin(needsBody))
            {
                running.Requests++;
                return (running, true);
            }
            return (_flights[work.Key] = new Flight(_pipeline, work, lease), false);
        }
    }

    private void Leave(Flight flight)
    {
        lock (_lock)
        {
            _requests--;
            if (--flight.Requests > 0) return;
            if (_flights.GetValueOrDefault(flight.Key) == flight) _flights.Remove(flight.Key);
        }
        _ = flight.DisposeAsync().AsTask();
    }

    private (int Flights, int Requests) Count()
    {
        lock (_lock) return (_flights.Count, _requests);
    }

    private sealed class Flight : IAsyncDisposable
    {
        private readonly CancellationTokenSource _abandoned = new();
        private readonly Task<Task<ImageResult>> _start;
        private readonly CacheLease _lease;
        private readonly bool _isConditional;

        public Flight(ImagePipeline pipeline, ImageWork work, CacheLease lease)
        {
            (_lease, _isConditional) = (lease, !work.Conditions.IsEmpty);
            _start = new(() => pipeline.RunAsync(work, lease, _abandoned.Token));
            Result = _start.Unwrap();
        }

        public Task<ImageResult> Result { get; }

        public UInt128 Key => _lease.Key;

        public int Requests { get; set; } = 1;

        /// <summary>Starts the work on the calling thread, which must not hold the lock.</summary>
        public void Start() => _start.RunSynchronously(TaskScheduler.Default);

        public bool CanJoin(bool needsBody) =>
            !Result.IsCompleted && !_lease.IsRevoked && !(needsBody && _isConditional);

        public async ValueTask DisposeAsync()
        {
            if (!Result.IsCompleted) await _abandoned.CancelAsync();
            // Each waiting request has already received any exception.
            await ((Task)Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (Result.IsCompletedSuccessfully) (await Result).Dispose();
            _abandoned.Dispose();
        }
    }
}

/// <summary>One request's reference to a result. The result is valid until this reference is disposed.</summary>
/// <param name="isCollapsed">Whether the request joined work that another request had started.</param>
internal sealed class SharedResult(ImageResult result, bool isCollapsed, Action release) : IDisposable
{
    private Action? _release = release;

    public ImageResult Result => result;

    public bool IsCollapsed => isCollapsed;

    /// <summary>Takes ownership of a result that no other request uses.</summary>
    public static SharedResult Own(ImageResult result) => new(result, isCollapsed: false, result.Dispose);

    public void Dispose() => Interlocked.Exchange(ref _release, null)?.Invoke();
}
