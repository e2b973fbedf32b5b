namespace Millrace.Core.Tickets;

/// <summary>
/// The number of leases that a worker may hold concurrently. The worker adjusts the value at run time.
/// </summary>
/// <param name="tickets">The initial limit.</param>
/// <param name="peak">The highest limit that is expected in normal operation, if it exceeds the initial limit.</param>
public sealed class LeaseCredit(int tickets, int peak = 1)
{
    private readonly Lock _lock = new();
    private Action? _changed;
    private int _tickets = Math.Max(1, tickets);
    private int _peak = Math.Max(1, Math.Max(tickets, peak));

    /// <summary>The current limit, at least 1. Lowering the limit does not affect existing leases.</summary>
    public int Tickets
    {
        get => Volatile.Read(ref _tickets);
        set
        {
            lock (_lock)
            {
                if (value > _peak) Volatile.Write(ref _peak, Math.Max(value, _peak + (_peak / 2)));
            }
            Volatile.Write(ref _tickets, Math.Max(1, value));
            Volatile.Read(ref _changed)?.Invoke();
        }
    }

    /// <summary>
    /// An upper bound on every limit so far, from which a queue can derive a steady prefetch count. The bound never
    /// shrinks, and grows by at least half, so it changes only a few times.
    /// </summary>
    public int Peak => Volatile.Read(ref _peak);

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
