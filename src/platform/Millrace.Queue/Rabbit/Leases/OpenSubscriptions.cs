namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Tracks the subscriptions that may have unacknowledged deliveries. Disposing this object closes their channels, which
/// requeues the deliveries.
/// </summary>
internal sealed class OpenSubscriptions : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LaneSubscription, Task> _open = [];
    private bool _isClosed;

    /// <summary>Adds a subscription. Returns false if this object has already been disposed.</summary>
    public bool TryAdd(LaneSubscription subscription)
    {
        lock (_lock)
        {
            if (!_isClosed) _open.Add(subscription, Task.CompletedTask);
            return !_isClosed;
        }
    }

    /// <summary>Closes a subscription immediately.</summary>
    public async Task CloseAsync(LaneSubscription subscription)
    {
        lock (_lock) _open.Remove(subscription);
        await subscription.DisposeAsync();
    }

    /// <summary>Closes a cancelled subscription once all its deliveries are acknowledged or requeued.</summary>
    public void CloseWhenIdle(LaneSubscription subscription)
    {
        lock (_lock)
        {
            if (_open.ContainsKey(subscription)) _open[subscription] = CloseIdleAsync(subscription);
        }
    }

    public async ValueTask DisposeAsync()
    {
        KeyValuePair<LaneSubscription, Task>[] left;
        lock (_lock)
        {
            _isClosed = true;
            left = [.. _open];
        }
        await Task.WhenAll(left.Select(one => one.Key.DisposeAsync().AsTask()));
        await Task.WhenAll(left.Select(one => one.Value));
    }

    private async Task CloseIdleAsync(LaneSubscription subscription)
    {
        await Task.Yield();
        await subscription.WhenIdleAsync();
        await CloseAsync(subscription);
    }
}
