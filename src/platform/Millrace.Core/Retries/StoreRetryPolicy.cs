namespace Millrace.Core.Retries;

/// <summary>
/// Retries requests to a remote store. This is the only retry layer; retries in the SDKs are disabled. Each attempt has
/// an idle timeout.
/// </summary>
/// <param name="judge">
/// Classifies a failure, given the operation description and the exception. Returns null if the exception is not a
/// store failure, in which case the exception propagates.
/// </param>
/// <param name="retried">Called before each retry.</param>
public sealed class StoreRetryPolicy(
    RetrySettings settings, Func<string, Exception, AttemptFailure?> judge, Action retried, TimeProvider time,
    Jitter jitter)
{
    // The maximum backoff, as a multiple of the initial delay.
    private const int MaxDelayFactor = 32;

    /// <summary>
    /// Retries an operation until it completes, fails permanently, or reaches the limit of consecutive attempts without
    /// progress.
    /// </summary>
    /// <param name="what">A description of the operation, for error messages.</param>
    /// <param name="tryOnce">
    /// Performs one attempt and returns its progress. It must restart the idle timeout whenever it transfers data.
    /// </param>
    /// <param name="cancellationToken">Cancels the operation, which may be partially complete.</param>
    public Task RunAsync(
        string what, Func<InactivityTimeout, Task<AttemptProgress>> tryOnce, CancellationToken cancellationToken) =>
        RunAsync(what, (_, silence) => tryOnce(silence), int.MaxValue, cancellationToken);

    /// <summary>Retries a request that cannot make partial progress.</summary>
    public Task<T> RunAsync<T>(
        string what, Func<InactivityTimeout, Task<T>> tryOnce, CancellationToken cancellationToken) =>
        RunAsync(what, (_, silence) => tryOnce(silence), int.MaxValue, cancellationToken);

    /// <summary>Retries a request with its own limit on the number of attempts.</summary>
    /// <param name="what">A description of the operation, for error messages.</param>
    /// <param name="tryOnce">Performs one attempt. Receives the attempt number, starting at 1.</param>
    /// <param name="triesMax">Maximum number of attempts. The limit in the settings also applies.</param>
    public async Task<T> RunAsync<T>(
        string what, Func<int, InactivityTimeout, Task<T>> tryOnce, int triesMax, CancellationToken cancellationToken)
    {
        T? answer = default;
        await RunAsync(
            what,
            async (number, silence) =>
            {
                answer = await tryOnce(number, silence);
                return AttemptProgress.Done;
            },
            triesMax, cancellationToken);
        return answer!;
    }

    private async Task RunAsync(
        string what, Func<int, InactivityTimeout, Task<AttemptProgress>> tryOnce, int triesMax,
        CancellationToken cancellationToken)
    {
        for (var number = 1; ; number++)
        {
            var (progress, failure) = await AttemptAsync(what, number, tryOnce, cancellationToken);
            if (progress == AttemptProgress.Done) return;
            if (progress == AttemptProgress.Some) number = 0;
            else if (!failure.IsPassing || number >= Math.Min(triesMax, settings.TriesMax)) throw failure.Exception;
            retried();
            var wait = Backoff.ComputeDelay(settings.Delay, number, settings.Delay * MaxDelayFactor);
            await Task.Delay(failure.LeastWait + jitter.Within(wait), time, cancellationToken);
        }
    }

    private async Task<(AttemptProgress Progress, AttemptFailure Failure)> AttemptAsync(
        string what, int number, Func<int, InactivityTimeout, Task<AttemptProgress>> tryOnce,
        CancellationToken cancellationToken)
    {
        using var silence = new InactivityTimeout(settings.Silence, time, cancellationToken);
        try
        {
            var progress = await tryOnce(number, silence);
            return progress == AttemptProgress.None
                ? throw new IOException("the store did not accept any data.")
                : (progress, default);
        }
        catch (Exception exception) when (
            !cancellationToken.IsCancellationRequested && judge(what, exception) is { } failure)
        {
            return (AttemptProgress.None, failure);
        }
    }
}

/// <summary>The retry settings of a store.</summary>
/// <param name="Silence">The idle timeout of one attempt.</param>
/// <param name="Delay">
/// The maximum delay after the first failure. It doubles with each failure, up to 32 times this value.
/// </param>
/// <param name="TriesMax">Maximum number of attempts, including the first.</param>
public readonly record struct RetrySettings(TimeSpan Silence, TimeSpan Delay, int TriesMax);

/// <summary>The classification of a failed attempt.</summary>
/// <param name="Exception">The exception to throw to the caller.</param>
/// <param name="IsPassing">Whether the failure is transient, so that a retry may succeed.</param>
/// <param name="LeastWait">The minimum delay before the next attempt. The backoff is added to this delay.</param>
public readonly record struct AttemptFailure(Exception Exception, bool IsPassing, TimeSpan LeastWait = default);

/// <summary>The progress made by one attempt.</summary>
public enum AttemptProgress
{
    /// <summary>The attempt made no progress.</summary>
    None,

    /// <summary>The attempt completed part of the operation.</summary>
    Some,

    /// <summary>The operation is complete.</summary>
    Done,
}
