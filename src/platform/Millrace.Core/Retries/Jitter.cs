namespace Millrace.Core.Retries;

/// <summary>
/// Spreads waits by chance, so that many who failed together do not come again together. Safe for any number of
/// threads.
/// </summary>
/// <param name="random">A seeded one is not safe for threads, so it is used under a lock; nobody else uses it.</param>
public sealed class Jitter(Random random)
{
    private readonly Lock _lock = new();

    /// <summary>From 0 to 1.</summary>
    public double Next()
    {
        lock (_lock) return random.NextDouble();
    }

    /// <summary>Between half of a wait and one and a half times it.</summary>
    public TimeSpan Around(TimeSpan wait) => wait * (0.5 + Next());

    /// <summary>Anything up to a wait: for those of whom many come together.</summary>
    public TimeSpan Within(TimeSpan wait) => wait * Next();

    /// <summary>A wait, or up to a quarter more: for one that somebody has asked for.</summary>
    public TimeSpan AtLeast(TimeSpan wait) => wait * (1 + (Next() / 4));
}
