namespace Millrace.Billing;

/// <summary>
/// Runs asynchronous operations with bounded concurrency, without scheduling them on the thread pool.
/// </summary>
internal static class BoundedParallel
{
    /// <summary>
    /// Invokes a delegate for each index from 0 to <paramref name="count"/> - 1. After a failure or cancellation, no
    /// further operations start, and the exception is thrown when the running operations have finished.
    /// </summary>
    /// <param name="atOnce">Maximum number of concurrent operations. Must be at least 1.</param>
    public static async Task RunAsync(
        int count, int atOnce, Func<int, CancellationToken, Task> act, CancellationToken cancellationToken)
    {
        var next = -1;
        await Task.WhenAll(Enumerable.Range(0, Math.Min(atOnce, count)).Select(_ => WorkAsync()));

        async Task WorkAsync()
        {
            var isWell = false;
            try
            {
                while (Interlocked.Increment(ref next) is var number && number < count)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    await act(number, cancellationToken);
                }
                isWell = true;
            }
            finally
            {
                if (!isWell) Volatile.Write(ref next, count);
            }
        }
    }
}
