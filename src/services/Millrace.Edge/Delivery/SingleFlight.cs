using System.Diagnostics.Metrics;

namespace Millrace.Edge.Delivery;

/// <summary>
/// The pictures that are under way: equal requests at one moment are one work. What is over is shared with nobody new,
/// least of all a failure. Safe for any number of threads.
/// </summary>
internal sealed class SingleFlight
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ImageKey, ImageOperation> _open = [];
    private int _holders;

    public SingleFlight(IMeterFactory meters)
    {
        var meter = meters.Create("Millrace.Edge");
        meter.CreateObservableUpDownCounter("millrace.pictures.works", () => Count().Works, "{picture}",
            "Number of images currently being processed in response to image URL requests.");
        meter.CreateObservableUpDownCounter("millrace.pictures.requests", () => Count().Holders, "{request}",
            "Number of image URL requests that are waiting for a result or sending a response.");
    }

    /// <summary>Takes part in the work for a key; dispose what comes of it.</summary>
    /// <param name="key">Equal for equal pictures.</param>
    /// <param name="begin">Makes the work where there is none; told what to call when it is over.</param>
    public SingleFlightHandle Join(ImageKey key, Func<Action<ImageOperation>, ImageOperation> begin)
    {
        lock (_lock)
        {
            if (!_open.TryGetValue(key, out var work) || work.IsFinished)
                _open[key] = work = begin(over => Close(key, over));
            work.Holders++;
            _holders++;
            return new SingleFlightHandle(this, key, work);
        }
    }

    internal async ValueTask LeaveAsync(ImageKey key, ImageOperation work)
    {
        lock (_lock)
        {
            _holders--;
            if (--work.Holders > 0) return;
            Close(key, work);
        }
        await work.DisposeAsync();
    }

    private void Close(ImageKey key, ImageOperation work)
    {
        lock (_lock)
        {
            if (_open.GetValueOrDefault(key) == work) _open.Remove(key);
        }
    }

    private (int Works, int Holders) Count()
    {
        lock (_lock) return (_open.Count, _holders);
    }
}

/// <summary>One request's part in a work, until it is disposed.</summary>
internal sealed class SingleFlightHandle(SingleFlight shared, ImageKey key, ImageOperation work) : IAsyncDisposable
{
    public ImageOperation Work => work;

    public ValueTask DisposeAsync() => shared.LeaveAsync(key, work);
}
