namespace Millrace.Originals;

/// <summary>
/// Decides how long a request for a cached image waits for the store. Silence is counted in steps instead of seconds,
/// because a process that is overloaded or paused reads the store's answers late. Its steps are then late too.
/// Thread-safe.
/// </summary>
internal sealed class StoreWait(TimeProvider time)
{
    /// <summary>The shortest duration of a step.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    // The steps without an answer from the store after which the last known commit is used. Each request may take
    // a second, and a missing object takes two requests, because the store's ID is then checked.
    private const int SilentStepsMax = 25;

    private readonly Lock _lock = new();
    private Task _step = Task.CompletedTask;

    /// <summary>The number of steps so far. It advances only while a caller waits.</summary>
    public long Now { get; private set; }

    /// <summary>Waits until some work of several requests has ended, or the store is silent.</summary>
    /// <param name="getSilentSince">Returns the step of the store's last answer, or of the work's start.</param>
    /// <param name="cancellationToken">Its cancellation is the only exception.</param>
    public async Task WhileAnsweringAsync(Task work, Func<long> getSilentSince, CancellationToken cancellationToken)
    {
        while (!work.IsCompleted && Now - getSilentSince() < SilentStepsMax)
            await Task.WhenAny(work, GetStep()).WaitAsync(cancellationToken);
    }

    private Task GetStep()
    {
        lock (_lock)
        {
            if (_step.IsCompleted) _step = StepAsync();
            return _step;
        }
    }

    private async Task StepAsync()
    {
        await Task.Delay(Step, time, CancellationToken.None);

        // A timer overtakes the work that waits in the thread pool, such as the store's answers.
        await Task.Yield();
        Now++;
    }
}
