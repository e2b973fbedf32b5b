namespace Millrace.Core.Retries;

/// <summary>
/// How long to wait between tries: twice as long after each failure, up to a longest wait. <see cref="Jitter"/> spreads
/// them. For one thread.
/// </summary>
/// <param name="first">After the first failure.</param>
/// <param name="longest">It gets no longer.</param>
public sealed class Backoff(TimeSpan first, TimeSpan longest)
{
    // No wait is longer than a tick doubled so often.
    private const int DoublingsMax = 62;

    private int _failures;

    /// <summary>It failed once more.</summary>
    /// <returns>How long to wait now.</returns>
    public TimeSpan Next() => After(first, ++_failures, longest);

    /// <summary>It succeeded: the next failure is a first one.</summary>
    public void Reset() => _failures = 0;

    /// <summary>The wait where somebody else counts the failures.</summary>
    /// <param name="first">After the first failure.</param>
    /// <param name="failures">In a row; 0 is as 1.</param>
    /// <param name="longest">It gets no longer.</param>
    public static TimeSpan After(TimeSpan first, int failures, TimeSpan longest)
    {
        var ticks = first.Ticks * Math.Pow(2, Math.Clamp(failures - 1, 0, DoublingsMax));
        return ticks < longest.Ticks ? new TimeSpan((long)ticks) : longest;
    }
}
