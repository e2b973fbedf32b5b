namespace Millrace.Harness.Load;

/// <summary>An open-loop load generator that starts operations at a given rate until it is stopped.</summary>
internal sealed class Pump(int underWayMax, TimeProvider time)
{
    private const double SlowestRate = 0.001;
    private static readonly TimeSpan LongestWait = TimeSpan.FromMilliseconds(100);

    // A shorter delay completes immediately, so the loop would spin.
    private static readonly TimeSpan ShortestWait = TimeSpan.FromMilliseconds(1);
    private int _inFlight;

    /// <summary>Number of operations in flight.</summary>
    public int InFlight => Volatile.Read(ref _inFlight);

    /// <summary>Number of operations that were skipped because too many were in flight.</summary>
    public int Skipped { get; private set; }

    /// <summary>Runs until it is stopped and all started operations have finished.</summary>
    /// <param name="perSecond">
    /// Returns the current rate, which may change at any time. Zero starts no operations.
    /// </param>
    /// <param name="begin">Starts the operation with the given index.</param>
    public async Task RunAsync(Func<double> perSecond, Func<int, Task> begin, CancellationToken stop)
    {
        var running = new List<Task>();
        var last = time.GetTimestamp();
        for (var number = 0; !stop.IsCancellationRequested;)
        {
            var left = Left(last, perSecond());
            if (left > TimeSpan.Zero)
            {
                // Wait in short steps, because the rate may change.
                var wait = TimeSpan.FromTicks(Math.Clamp(left.Ticks, ShortestWait.Ticks, LongestWait.Ticks));
                if (!await WaitAsync(wait, stop)) break;
                continue;
            }
            last = Math.Max(last + Period(perSecond()), time.GetTimestamp() - time.TimestampFrequency);
            if (InFlight >= underWayMax) Skipped++;
            else running.Add(CountedAsync(begin(number++)));
            if (running.Count > 2 * underWayMax) running.RemoveAll(task => task.IsCompletedSuccessfully);
        }
        await Task.WhenAll(running);
    }

    private TimeSpan Left(long last, double rate) =>
        rate <= 0 ? LongestWait : time.GetElapsedTime(time.GetTimestamp(), last + Period(rate));

    private long Period(double rate) => (long)(time.TimestampFrequency / Math.Max(rate, SlowestRate));

    private async Task<bool> WaitAsync(TimeSpan wait, CancellationToken stop)
    {
        try
        {
            await Task.Delay(wait, time, stop);
            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task CountedAsync(Task operation)
    {
        Interlocked.Increment(ref _inFlight);
        try
        {
            await operation;
        }
        finally
        {
            Interlocked.Decrement(ref _inFlight);
        }
    }
}
