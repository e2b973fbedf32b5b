namespace Millrace.Core.Identity;

/// <summary>
/// A rate limiter with a fixed number of token buckets. Keys that hash to the same slot share a bucket, so memory use
/// is bounded and no eviction is needed. Thread-safe.
/// </summary>
/// <param name="places">The number of buckets, at least 1. Each bucket uses 8 bytes.</param>
/// <param name="perSecond">The refill rate in tokens per second. Must be greater than 0.</param>
/// <param name="burst">The bucket capacity in tokens, at least 1.</param>
/// <param name="seed">The hash seed, which prevents a client from targeting another client's bucket.</param>
public sealed class HashedRateLimiter(int places, double perSecond, int burst, int seed)
{
    // The time at which each bucket is full again, in ticks of the caller's clock. Buckets start at 0, which means
    // full.
    private readonly long[] _fullAt = new long[places];
    private readonly Lock _lock = new();
    private readonly long _perToken = (long)(TimeSpan.TicksPerSecond / perSecond);

    /// <summary>Tries to take a token.</summary>
    /// <param name="name">The key that selects the bucket.</param>
    /// <param name="now">The current monotonic time, measured from any fixed origin.</param>
    /// <returns>Zero if a token was taken; otherwise, the time until a token is available.</returns>
    public TimeSpan Take(ulong name, TimeSpan now)
    {
        var place = GetSlot(name);
        lock (_lock)
        {
            var wait = ComputeDelay(place, now);
            if (wait == TimeSpan.Zero) _fullAt[place] = Math.Max(_fullAt[place], now.Ticks) + _perToken;
            return wait;
        }
    }

    /// <summary>Returns the time until a token is available, without taking the token.</summary>
    public TimeSpan GetRetryDelay(ulong name, TimeSpan now)
    {
        lock (_lock) return ComputeDelay(GetSlot(name), now);
    }

    private TimeSpan ComputeDelay(int place, TimeSpan now)
    {
        var late = Math.Max(_fullAt[place], now.Ticks) + _perToken - now.Ticks - (_perToken * burst);
        return TimeSpan.FromTicks(Math.Max(0, late));
    }

    private int GetSlot(ulong name) => (int)(ComputeHash(name) % (uint)_fullAt.Length);

    private ulong ComputeHash(ulong name)
    {
        var hash = name ^ ((ulong)(uint)seed * 0x9E3779B97F4A7C15UL);
        hash = (hash ^ (hash >> 30)) * 0xBF58476D1CE4E5B9UL;
        hash = (hash ^ (hash >> 27)) * 0x94D049BB133111EBUL;
        return hash ^ (hash >> 31);
    }
}
