namespace Millrace.Core.Retries;

/// <summary>
/// The one layer that tries a store's requests again: what the SDKs would do is off. Each try ends when the store is
/// silent for too long.
/// </summary>
/// <param name="settings">How long and how often.</param>
/// <param name="judge">
/// What a failure means, of what was tried and what was thrown; null when it is not the store's: it is thrown on.
/// </param>
/// <param name="retried">Called before each further try.</param>
/// <param name="time">Measures silence and waits.</param>
/// <param name="jitter">Spreads the waits.</param>
public sealed class StoreRetries(
    RetrySettings settings, Func<string, Exception, FailedTry?> judge, Action retried, TimeProvider time, Jitter jitter)
{
    // Of the shortest wait.
    private const int LongestFactor = 32;

    /// <summary>Tries until it is done, refused, or was tried often enough without getting anywhere.</summary>
    /// <param name="what">What is tried, for people.</param>
    /// <param name="tryOnce">One try, and how far it got. Whoever moves bytes restarts the silence.</param>
    /// <param name="cancellationToken">Abandons it; it may be done in part.</param>
    public Task RunAsync(
        string what, Func<SilenceLimit, Task<Progress>> tryOnce, CancellationToken cancellationToken) =>
        RunAsync(what, (_, silence) => tryOnce(silence), int.MaxValue, cancellationToken);

    /// <summary>Tries a request that is done whole or not.</summary>
    public Task<T> RunAsync<T>(
        string what, Func<SilenceLimit, Task<T>> tryOnce, CancellationToken cancellationToken) =>
        RunAsync(what, (_, silence) => tryOnce(silence), int.MaxValue, cancellationToken);

    /// <summary>Tries a request that may be made less often than others.</summary>
    /// <param name="what">What is tried, for people.</param>
    /// <param name="tryOnce">One try, by its number from 1 on.</param>
    /// <param name="triesMax">At most this often, and as the settings say.</param>
    /// <param name="cancellationToken">Abandons it.</param>
    public async Task<T> RunAsync<T>(
        string what, Func<int, SilenceLimit, Task<T>> tryOnce, int triesMax, CancellationToken cancellationToken)
    {
        T? answer = default;
        await RunAsync(
            what,
            async (number, silence) =>
            {
                answer = await tryOnce(number, silence);
                return Progress.Done;
            },
            triesMax, cancellationToken);
        return answer!;
    }

    private async Task RunAsync(
        string what, Func<int, SilenceLimit, Task<Progress>> tryOnce, int triesMax, CancellationToken cancellationToken)
    {
        for (var number = 1; ; number++)
        {
            var (progress, failure) = await TryAsync(what, number, tryOnce, cancellationToken);
            if (progress == Progress.Done) return;
            if (progress == Progress.Some) number = 0;
            else if (!failure.IsPassing || number >= Math.Min(triesMax, settings.TriesMax)) throw failure.Exception;
            retried();
            var wait = Backoff.After(settings.Delay, number, settings.Delay * LongestFactor);
            await Task.Delay(failure.LeastWait + jitter.Within(wait), time, cancellationToken);
        }
    }

    private async Task<(Progress Progress, FailedTry Failure)> TryAsync(
        string what, int number, Func<int, SilenceLimit, Task<Progress>> tryOnce, CancellationToken cancellationToken)
    {
        using var silence = new SilenceLimit(settings.Silence, time, cancellationToken);
        try
        {
            var progress = await tryOnce(number, silence);
            return progress == Progress.None ? throw new IOException("it takes nothing for now.") : (progress, default);
        }
        catch (Exception exception) when (
            !cancellationToken.IsCancellationRequested && judge(what, exception) is { } failure)
        {
            return (Progress.None, failure);
        }
    }
}

/// <summary>How a store's requests are tried.</summary>
/// <param name="Silence">How long a try may hear nothing.</param>
/// <param name="Delay">The longest wait after the first failure; it doubles, 32 times as long at most.</param>
/// <param name="TriesMax">How often in all.</param>
public readonly record struct RetrySettings(TimeSpan Silence, TimeSpan Delay, int TriesMax);

/// <summary>What the failure of a try means.</summary>
/// <param name="Exception">As callers see it.</param>
/// <param name="IsPassing">Whether the same request may succeed later.</param>
/// <param name="LeastWait">Before the next try, beside the usual wait.</param>
public readonly record struct FailedTry(Exception Exception, bool IsPassing, TimeSpan LeastWait = default);

/// <summary>How far a try got.</summary>
public enum Progress
{
    /// <summary>Nowhere.</summary>
    None,

    /// <summary>Less is left to do than before.</summary>
    Some,

    /// <summary>Nothing is left.</summary>
    Done,
}
