namespace Millrace.Core.Retries;

/// <summary>Randomizes delays so that clients that failed together do not retry together. Thread-safe.</summary>
/// <param name="random">
/// The random number generator. It must not be shared, because a seeded instance is not thread-safe and only this
/// class's lock protects it.
/// </param>
public sealed class Jitter(Random random)
{
    private readonly Lock _lock = new();

    /// <summary>Returns a random number from 0 (inclusive) to 1 (exclusive).</summary>
    public double Next()
    {
        lock (_lock) return random.NextDouble();
    }

    /// <summary>Returns a random delay between 0.5 and 1.5 times the given delay.</summary>
    public TimeSpan Around(TimeSpan wait) => wait * (0.5 + Next());

    /// <summary>Returns a random delay between zero and the given delay (full jitter).</summary>
    public TimeSpan Within(TimeSpan wait) => wait * Next();

    /// <summary>Returns the given delay plus up to 25%. Use this method when a minimum delay was requested.</summary>
    public TimeSpan AtLeast(TimeSpan wait) => wait * (1 + (Next() / 4));
}
