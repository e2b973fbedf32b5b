namespace Millrace.Originals;

/// <summary>Decides how long a request for a cached image waits for the store.</summary>
internal static class StoreWait
{
    /// <summary>The time without an answer from the store after which the last known commit is used.</summary>
    public static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    /// <summary>Waits until some work of several requests has ended, or the store is silent.</summary>
    /// <param name="getSilentSince">Returns the timestamp of the store's last answer, or of the work's start.</param>
    /// <param name="cancellationToken">Its cancellation is the only exception.</param>
    public static async Task WhileAnsweringAsync(
        Task work, Func<long> getSilentSince, TimeProvider time, CancellationToken cancellationToken)
    {
        while (!work.IsCompleted)
        {
            var left = SilenceMax - time.GetElapsedTime(getSilentSince());
            if (left <= TimeSpan.Zero) return;
            await work.WaitAsync(left, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
