using Millrace.Core.Objects;

namespace Millrace.Storage.Files;

/// <summary>
/// Runs blocking disk I/O on dedicated threads instead of the thread pool, so that a hung disk stalls only the object
/// store.
/// </summary>
internal sealed class DiskThreads : IDisposable
{
    private const int StackBytes = 512 * 1024;

    // RunAsync limits the queue length. Post ignores the limit, but is used only to clean up after an operation that
    // was already accepted. A monitor is used because BlockingCollection spins before blocking, which costs 10% of the
    // server's CPU time under a durable job workload.
    private readonly Queue<Action> _waiting = new();
    private bool _isDisposed;
    private readonly int _waitingMax;
    private readonly TimeSpan _timeout;
    private readonly TimeProvider _time;

    public DiskThreads(FileObjectStoreOptions options, TimeProvider time)
    {
        (_waitingMax, _timeout, _time) = (options.WaitingMax, options.Timeout, time);
        for (var i = 0; i < options.Threads; i++)
        {
            new Thread(ProcessQueue, StackBytes) { IsBackground = true, Name = "object store" }.Start();
        }
    }

    /// <summary>Runs a function on a disk thread.</summary>
    /// <param name="work">The function, which must block only on disk I/O.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the work.</param>
    /// <exception cref="ObjectStoreException">The operation timed out, or the queue is full.</exception>
    public async Task<T> RunAsync<T>(Func<T> work, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(() => Run(work, done), _waitingMax);
        try
        {
            return await done.Task.WaitAsync(_timeout, _time, cancellationToken);
        }
        catch (TimeoutException exception)
        {
            throw CreateUnavailableException(
                $"The disk operation timed out after {_timeout.TotalSeconds:0.#} s.", exception);
        }
    }

    /// <summary>Queues an action without waiting for it. Exceptions from the action are ignored.</summary>
    public void Post(Action work) => Enqueue(() => Run(() => { work(); return true; }, new()), int.MaxValue);

    /// <summary>Stops the threads after the queued work has finished.</summary>
    public void Dispose()
    {
        lock (_waiting)
        {
            _isDisposed = true;
            Monitor.PulseAll(_waiting);
        }
    }

    private void Enqueue(Action work, int waitingMax)
    {
        lock (_waiting)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_waiting.Count >= waitingMax)
            {
                throw CreateUnavailableException(
                    "Too many disk operations are queued (Storage:Files:WaitingMax).", null);
            }
            _waiting.Enqueue(work);
            Monitor.Pulse(_waiting);
        }
    }

    private static ObjectStoreException CreateUnavailableException(string message, Exception? inner) =>
        new(ObjectStoreFault.Unavailable, message, inner);

#pragma warning disable CA1031 // Every exception is passed to the caller through the task.
    private static void Run<T>(Func<T> work, TaskCompletionSource<T> done)
    {
        try
        {
            done.SetResult(work());
        }
        catch (IOException exception) when (exception is not ObjectStoreException and not EndOfStreamException)
        {
            done.SetException(DiskFailure.From(exception, "access the disk"));
        }
        catch (Exception exception)
        {
            done.SetException(exception);
        }

        // Mark the exception as observed, in case the caller has stopped waiting.
        _ = done.Task.Exception;
    }
#pragma warning restore CA1031

    private void ProcessQueue()
    {
        while (Dequeue() is { } work) work();
    }

    private Action? Dequeue()
    {
        lock (_waiting)
        {
            while (_waiting.Count == 0)
            {
                if (_isDisposed) return null;
                Monitor.Wait(_waiting);
            }
            return _waiting.Dequeue();
        }
    }
}
