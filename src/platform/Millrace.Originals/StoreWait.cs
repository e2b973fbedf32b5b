namespace Millrace.Originals;

/// <summary>Decides how long a request for a cached image waits for the store.</summary>
internal static class StoreWait
{
    /// <summary>The time without an answer from the store after which the last known commit is used.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    /// <summary>Waits until some work of several requests has ended, or the store is silent. Never throws.</summary>
    /// <param name="getAnsweredAt">Returns the timestamp of the store's last answer, or any earlier one.</param>
    public static async Task WhileAnsweringAsync(Task work, Func<long> getAnsweredAt, TimeProvider time)
    {
        var started = time.GetTimestamp();
        while (!work.IsCompleted)
        {
            var left = SilenceMax - time.GetElapsedTime(Math.Max(started, getAnsweredAt()));
            if (left <= TimeSpan.Zero) return;
            await work.WaitAsync(left, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
