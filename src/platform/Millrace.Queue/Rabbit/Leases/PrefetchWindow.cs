namespace Millrace.Queue.Rabbit.Leases;

/// <summary>
/// Tracks how many more messages the broker may send to one consumer. AMQP cannot change the prefetch count of a
/// running consumer, but each acknowledgement allows exactly one more delivery. The window therefore defers the
/// acknowledgements of finished deliveries until the worker wants more messages. Thread-safe.
/// </summary>
/// <param name="prefetch">The consumer's prefetch count.</param>
internal sealed class PrefetchWindow(int prefetch, TimeProvider time)
{
    /// <summary>
    /// The longest deferral. The broker closes a channel if a delivery stays unacknowledged for 30 minutes
    /// (consumer_timeout), and a job may use 25 of them.
    /// </summary>
    public static readonly TimeSpan DeferralMax = TimeSpan.FromMinutes(2);

    private readonly Lock _lock = new();
    private readonly Queue<(ulong Tag, long Since)> _deferred = new();
    private int _unacknowledged;
    private bool _isDeferring = true;

    /// <summary>Whether the broker must wait for an acknowledgement before it sends another message.</summary>
    public bool IsFull => Volatile.Read(ref _unacknowledged) >= prefetch;

    /// <summary>Records a delivery.</summary>
    public void RecordDelivery() => Interlocked.Increment(ref _unacknowledged);

    /// <summary>Records that a delivery was acknowledged or requeued without deferral.</summary>
    public void RecordSettlement() => Interlocked.Decrement(ref _unacknowledged);

    /// <summary>Defers an acknowledgement. Returns false after <see cref="StopDeferring"/>.</summary>
    public bool TryDefer(ulong tag)
    {
        lock (_lock)
        {
            if (_isDeferring) _deferred.Enqueue((tag, time.GetTimestamp()));
            return _isDeferring;
        }
    }

    /// <summary>
    /// Takes the oldest deferred acknowledgement if it is overdue, or if the window is smaller than the given size. The
    /// caller must send the acknowledgement.
    /// </summary>
    /// <param name="size">The number of further messages that the broker should be allowed to send.</param>
    public bool TryTakeDue(int size, out ulong tag)
    {
        lock (_lock)
        {
            tag = 0;
            if (!_deferred.TryPeek(out var oldest)) return false;
            var isWideEnough = prefetch - Volatile.Read(ref _unacknowledged) >= size;
            if (isWideEnough && time.GetElapsedTime(oldest.Since) < DeferralMax) return false;
            tag = _deferred.Dequeue().Tag;
            RecordSettlement();
            return true;
        }
    }

    /// <summary>Rejects further deferrals, because the consumer is ending.</summary>
    public void StopDeferring()
    {
        lock (_lock) _isDeferring = false;
    }
}
