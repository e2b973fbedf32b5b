namespace Millrace.Contracts;

/// <summary>Waits with a timeout, so that a bug fails a test instead of hanging it.</summary>
public static class Deadline
{
    /// <summary>The timeout. Far longer than any engine needs, even for a leader election.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Returns the result of the task, or throws <see cref="TimeoutException"/> after the timeout.</summary>
    public static Task<T> Within<T>(this Task<T> task) => task.WaitAsync(Limit, TimeProvider.System);

    /// <summary>Polls a condition until it is true. Use it for state that an engine reports only on request.</summary>
    public static Task Until(Func<bool> holds, string what) => UntilAsync(() => Task.FromResult(holds()), what);

    /// <summary>Polls an asynchronous condition until it is true.</summary>
    public static async Task UntilAsync(Func<Task<bool>> holds, string what)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (!await holds())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(start) < Limit, $"Timed out waiting for condition: {what}.");
            await Task.Delay(PollInterval, TimeProvider.System, CancellationToken.None);
        }
    }
}
