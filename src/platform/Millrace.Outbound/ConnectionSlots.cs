namespace Millrace.Outbound;

/// <summary>
/// Limits concurrent requests per partition and server. The HTTP handler's own limit cannot be used, because all
/// tenants would share it. Thread-safe.
/// </summary>
internal sealed class ConnectionSlots(int slotsMax)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Partition, string Server), (SemaphoreSlim Slots, int Users)> _servers = [];

    /// <summary>Waits for a slot. Dispose the result to release the slot.</summary>
    public async Task<IDisposable> EnterAsync(string partition, Uri url, CancellationToken cancellationToken)
    {
        var key = (partition, url.GetLeftPart(UriPartial.Authority));
        var slots = AddUser(key);
        try
        {
            await slots.WaitAsync(cancellationToken);
            return new Slot(this, key, slots);
        }
        catch (OperationCanceledException)
        {
            RemoveUser(key);
            throw;
        }
    }

    private SemaphoreSlim AddUser((string, string) key)
    {
        lock (_lock)
        {
            var (slots, users) = _servers.TryGetValue(key, out var found) ? found : (new SemaphoreSlim(slotsMax), 0);
            _servers[key] = (slots, users + 1);
            return slots;
        }
    }

    private void RemoveUser((string, string) key)
    {
        lock (_lock)
        {
            var (slots, users) = _servers[key];
            if (users == 1) _servers.Remove(key);
            else _servers[key] = (slots, users - 1);
        }
    }

    private sealed class Slot(ConnectionSlots owner, (string, string) key, SemaphoreSlim slots) : IDisposable
    {
        private int _isReleased;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isReleased, 1) == 1) return;
            slots.Release();
            owner.RemoveUser(key);
        }
    }
}
