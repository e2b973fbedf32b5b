namespace Millrace.Core.Retries;

/// <summary>
/// Exponential backoff: the delay doubles after each failure, up to a maximum. Use <see cref="Jitter"/> to randomize
/// the delays. Not thread-safe.
/// </summary>
/// <param name="first">The delay after the first failure.</param>
/// <param name="longest">The maximum delay.</param>
public sealed class Backoff(TimeSpan first, TimeSpan longest)
{
    // One tick doubled this many times exceeds any practical delay.
    private const int DoublingsMax = 62;

    private int _failures;

    /// <summary>Records a failure and returns the delay before the next attempt.</summary>
    public TimeSpan Next() => ComputeDelay(first, ++_failures, longest);

    /// <summary>Resets the failure count after a success.</summary>
    public void Reset() => _failures = 0;

    /// <summary>Computes the delay for callers that count failures themselves.</summary>
    /// <param name="first">The delay after the first failure.</param>
    /// <param name="failures">The number of consecutive failures. 0 is treated as 1.</param>
    /// <param name="longest">The maximum delay.</param>
    public static TimeSpan ComputeDelay(TimeSpan first, int failures, TimeSpan longest)
    {
        var ticks = first.Ticks * Math.Pow(2, Math.Clamp(failures - 1, 0, DoublingsMax));
        return ticks < longest.Ticks ? new TimeSpan((long)ticks) : longest;
    }
}
