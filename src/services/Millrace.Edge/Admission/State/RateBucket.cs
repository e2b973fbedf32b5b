namespace Millrace.Edge.Admission.State;

/// <summary>
/// An immutable token bucket, represented by the time at which the bucket is full again. The default value is a full
/// bucket. Times are monotonic offsets from an arbitrary origin.
/// </summary>
/// <param name="FullAt">The time at which all consumed tokens have been replenished.</param>
public readonly record struct RateBucket(TimeSpan FullAt)
{
    /// <summary>Attempts to take one token for a request.</summary>
    /// <param name="share">The tenant's quota at this edge.</param>
    public RateStep Take(TenantQuota share, TimeSpan now)
    {
        var debt = FullAt > now ? FullAt - now : TimeSpan.Zero;
        var after = debt + share.Interval;
        // After a rate change, the deficit can exceed the bucket's capacity. The bucket is then treated as empty.
        if (after <= share.Fill) return CreateStep(new RateBucket(now + after), true, after, share, TimeSpan.Zero);
        debt = debt <= share.Fill ? debt : share.Fill;
        return CreateStep(new RateBucket(now + debt), false, debt, share, debt + share.Interval - share.Fill);
    }

    private static RateStep CreateStep(RateBucket bucket, bool isTaken, TimeSpan debt, TenantQuota share, TimeSpan wait)
    {
        var left = (int)Math.Min((share.Fill - debt) / share.Interval, share.Burst);
        return new(bucket, isTaken, left, (share.Interval * (left + 1)) - (share.Fill - debt), wait);
    }
}

/// <summary>The result of an attempt to take a token.</summary>
/// <param name="Bucket">The bucket after the attempt.</param>
/// <param name="IsTaken">Whether a token was available, so that the request can proceed.</param>
/// <param name="Left">The number of remaining tokens, at least 0.</param>
/// <param name="MoreIn">The time until the next token is added.</param>
/// <param name="RetryAfter">The time until a token is available, or zero if a token was taken.</param>
public readonly record struct RateStep(
    RateBucket Bucket, bool IsTaken, int Left, TimeSpan MoreIn, TimeSpan RetryAfter);
