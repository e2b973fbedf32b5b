namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Threads that wait for the disk, so that no thread of the pool does: a disk that hangs holds up these alone.
/// </summary>
internal sealed class DiskQueue : IDisposable
{
    private const int StackBytes = 512 * 1024;
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly Queue<Action> _waiting = new();
    private readonly Thread[] _threads;
    private bool _isEnded;

    public DiskQueue(string name, int threads)
    {
        _threads = new Thread[threads];
        for (var i = 0; i < threads; i++)
        {
            _threads[i] = new Thread(Work, StackBytes) { IsBackground = true, Name = name };
            _threads[i].Start();
        }
    }

    /// <summary>Has it done some time; false: too much waits, and it will not be.</summary>
    /// <param name="work">Throws nothing.</param>
    /// <param name="waitingMax">How much may wait before it.</param>
    public bool TryAdd(Action work, int waitingMax)
    {
        lock (_waiting)
        {
            if (_isEnded || _waiting.Count >= waitingMax) return false;
            _waiting.Enqueue(work);
            Monitor.Pulse(_waiting);
            return true;
        }
    }

    /// <summary>Does what waits, and ends; does not wait for long for a disk that hangs.</summary>
    public void Dispose()
    {
        lock (_waiting)
        {
            _isEnded = true;
            Monitor.PulseAll(_waiting);
        }
        foreach (var thread in _threads) thread.Join(EndTimeout);
    }

    private void Work()
    {
        while (Dequeue() is { } work) work();
    }

    private Action? Dequeue()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0)
            {
                if (_isEnded) return null;
                Monitor.Wait(_waiting);
            }
            return _waiting.Dequeue();
        }
    }
}
