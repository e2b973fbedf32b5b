namespace Millrace.Harness.Load;

/// <summary>A closed-loop load generator, in which each client has one operation in flight.</summary>
internal sealed class ClosedLoop(int concurrency, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private int _started;
    private volatile bool _hasEnded;

    /// <summary>Runs the given number of operations, or fewer if it is stopped.</summary>
    /// <param name="run">Runs the operation with the given index.</param>
    public async Task RunAsync(int count, Func<int, Task> run, CancellationToken stop)
    {
        try
        {
            await Task.WhenAll(Enumerable.Range(0, concurrency).Select(async _ =>
            {
                while (!stop.IsCancellationRequested && Interlocked.Increment(ref _started) is var nth && nth <= count)
                    await run(nth - 1);
            }));
        }
        finally
        {
            _hasEnded = true;
        }
    }

    /// <summary>Waits until the given number of operations have started, or the load has ended.</summary>
    public async Task WaitForAsync(int count)
    {
        while (!_hasEnded && Volatile.Read(ref _started) < count) await Task.Delay(PollInterval, time);
    }
}
