using System.Threading.Channels;

namespace Millrace.Worker.Pool;

/// <summary>A concurrency limiter with a fixed number of slots and a bounded FIFO wait queue. Thread-safe.</summary>
internal sealed class QueueLimiter
{
    private readonly Channel<int> _freeSlots = Channel.CreateUnbounded<int>();
    private readonly int _waitingMax;
    private int _waiting;
    private int _inUse;

    public QueueLimiter(int places, int waitingMax)
    {
        _waitingMax = waitingMax;
        Capacity = places + waitingMax;
        for (var place = 0; place < places; place++)
        {
            _freeSlots.Writer.TryWrite(place);
        }
    }

    /// <summary>The number of slots in use.</summary>
    public int InUse => Volatile.Read(ref _inUse);

    /// <summary>Whether a caller would have to wait.</summary>
    public bool IsBusy => !_freeSlots.Reader.TryPeek(out _);

    /// <summary>The number of callers waiting for a slot.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    /// <summary>The total capacity: the number of slots plus the maximum number of waiters.</summary>
    public int Capacity { get; }

    /// <summary>Waits for a slot.</summary>
    /// <returns>A permit that releases the slot when it is disposed, or null if the wait queue is full.</returns>
    /// <exception cref="OperationCanceledException">The wait was cancelled and no slot was acquired.</exception>
    public async ValueTask<QueuePermit?> EnterAsync(CancellationToken cancellationToken)
    {
        if (_freeSlots.Reader.TryRead(out var free)) return CreatePermit(free);
        if (Interlocked.Increment(ref _waiting) > _waitingMax)
        {
            Interlocked.Decrement(ref _waiting);
            return null;
        }
        try
        {
            // The channel serves waiting readers in FIFO order.
            return CreatePermit(await _freeSlots.Reader.ReadAsync(cancellationToken));
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    internal void Release(int place)
    {
        Interlocked.Decrement(ref _inUse);
        _freeSlots.Writer.TryWrite(place);
    }

    private QueuePermit CreatePermit(int place)
    {
        Interlocked.Increment(ref _inUse);
        return new QueuePermit(this, place);
    }
}

/// <summary>A slot acquired from a <see cref="QueueLimiter"/>. Disposing the permit releases the slot.</summary>
internal sealed class QueuePermit(QueueLimiter line, int place) : IDisposable
{
    private int _isReleased;

    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isReleased, 1) == 0) line.Release(place);
    }
}
