namespace Millrace.Edge.Delivery.Cache;

/// <summary>
/// Runs blocking disk I/O on dedicated threads, so that a hanging disk cannot exhaust the thread pool.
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

    /// <summary>Queues an action. Returns false if the queue is full or disposed.</summary>
    /// <param name="work">An action that does not throw.</param>
    /// <param name="waitingMax">The queue length at which the action is rejected.</param>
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

    /// <summary>Runs the queued actions and stops the threads, with a timeout in case the disk hangs.</summary>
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
