namespace Millrace.Core.Tickets;

/// <summary>
/// The number of leases that a worker may hold concurrently. The worker adjusts the value at run time.
/// </summary>
public sealed class LeaseCredit(int tickets)
{
    private readonly Lock _lock = new();
    private Action? _changed;
    private int _tickets = Math.Max(1, tickets);

    /// <summary>The current limit, at least 1. Lowering the limit does not affect existing leases.</summary>
    public int Tickets
    {
        get => Volatile.Read(ref _tickets);
        set
        {
            Volatile.Write(ref _tickets, Math.Max(1, value));
            Volatile.Read(ref _changed)?.Invoke();
        }
    }

    /// <summary>Subscribes to changes, so that a queue can use a higher limit immediately without polling.</summary>
    /// <param name="changed">Called after each change, on the thread that made the change. Must not block.</param>
    /// <returns>A subscription that stops the notifications when it is disposed.</returns>
    public IDisposable Watch(Action changed)
    {
        lock (_lock) _changed += changed;
        return new Subscription(this, changed);
    }

    private sealed class Subscription(LeaseCredit credit, Action changed) : IDisposable
    {
        public void Dispose()
        {
            lock (credit._lock) credit._changed -= changed;
        }
    }
}
