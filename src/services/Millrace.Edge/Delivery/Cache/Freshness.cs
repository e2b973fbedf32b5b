using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Cache;

/// <summary>The ways in which a cached result may be used at a given time (RFC 9111, RFC 5861).</summary>
/// <param name="IsFresh">Whether the result may be served without contacting the origin.</param>
/// <param name="AllowsStaleWhileRevalidate">Whether it may be served while it is revalidated in the background.</param>
/// <param name="AllowsStaleIfError">Whether it may be served if the origin is unavailable.</param>
internal readonly record struct Freshness(bool IsFresh, bool AllowsStaleWhileRevalidate, bool AllowsStaleIfError)
{
    /// <summary>Evaluates the origin's directives. If the clock was set back, the result must be revalidated.</summary>
    /// <param name="defaults">The periods that apply if the origin specifies none.</param>
    public static Freshness Evaluate(SourceVersion source, ImageCacheOptions defaults, DateTimeOffset now)
    {
        var directives = CacheDirectives.Parse(source.CacheControl);
        if (now - source.SaidAt is not { } age || age < TimeSpan.Zero || !directives.IsStorable || directives.NoCache)
            return default;
        var lifetime = GetLifetime(directives, source) ?? defaults.SourceTtl;
        if (source.RedirectLifetime < lifetime) lifetime = source.RedirectLifetime.Value;
        if (source.Redirects.HasFlag(RedirectTraits.WithoutLifetime) && defaults.SourceTtl < lifetime)
            lifetime = defaults.SourceTtl;
        var staleness = age - lifetime;
        return new(
            staleness < TimeSpan.Zero,
            AllowsStale(directives, directives.StaleWhileRevalidate, defaults.StaleWhileAsked, staleness),
            AllowsStale(directives, directives.StaleIfError, defaults.StaleOnError, staleness));
    }

    private static TimeSpan? GetLifetime(CacheDirectives directives, SourceVersion source) =>
        directives.SharedMaxAge ?? directives.MaxAge ?? source.Lifetime;

    private static bool AllowsStale(
        CacheDirectives directives, TimeSpan? stated, TimeSpan configured, TimeSpan staleness)
    {
        // s-maxage implies proxy-revalidate (RFC 9111, section 5.2.2.10), unless the origin also allows stale
        // responses.
        var period = stated ?? (directives.SharedMaxAge is null ? configured : TimeSpan.Zero);
        return !directives.MustRevalidate && period > TimeSpan.Zero && staleness < period;
    }
}

/// <summary>What to do with a cache entry.</summary>
internal enum CacheAction
{
    /// <summary>Contact the origin before responding.</summary>
    Revalidate,

    /// <summary>Serve the entry.</summary>
    Serve,

    /// <summary>Serve the entry, and refresh it in the background.</summary>
    ServeStale,
}

/// <summary>The decision on a cache entry.</summary>
/// <param name="Source">The latest known state of the source content from which the entry was made.</param>
/// <param name="IsCurrent">
/// Whether converting the latest known source with this build would give the same result.
/// </param>
/// <param name="AllowsStaleIfError">Whether the entry may be served if revalidation fails.</param>
internal readonly record struct CacheDecision(
    CacheAction Action, KnownSource Source, bool IsCurrent, bool AllowsStaleIfError)
{
    /// <summary>Decides how an entry may be used.</summary>
    /// <param name="stored">The state of the source when the entry was made.</param>
    /// <param name="isSameBuild">Whether the running build made the entry.</param>
    /// <param name="latest">The state of the source when this edge last checked it, or null if unknown.</param>
    public static CacheDecision Make(
        KnownSource stored, bool isSameBuild, KnownSource? latest, ImageCacheOptions defaults, DateTimeOffset now)
    {
        latest ??= stored;
        var isSameContent = latest.HasSameContent(stored);
        var (source, isCurrent) = (isSameContent ? latest : stored, isSameContent && isSameBuild);
        var freshness = Freshness.Evaluate(source.Version, defaults, now);
        var action = freshness switch
        {
            { IsFresh: true } when isCurrent => CacheAction.Serve,
            { AllowsStaleWhileRevalidate: true } => CacheAction.ServeStale,
            // Only the first request waits for an origin that is down.
            { AllowsStaleIfError: true } when latest.IsUnavailable => CacheAction.ServeStale,
            _ => CacheAction.Revalidate,
        };
        return new(action, source, isCurrent, freshness.AllowsStaleIfError);
    }

    /// <summary>Requires a revalidation, unless the source was last checked for this stamp or is down.</summary>
    public CacheDecision ForStamp(string? stamp, KnownSource? latest)
    {
        if (stamp is null || latest is { IsUnavailable: true }) return this;
        var isCheckedForStamp = IsCurrent && latest?.Stamp == stamp;
        return isCheckedForStamp ? this : this with { Action = CacheAction.Revalidate };
    }
}
