using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Responses;

/// <summary>The time for which browsers and CDNs may use an image without asking again.</summary>
/// <param name="Directive">A further Cache-Control directive, or an empty string.</param>
internal readonly record struct ClientLifetime(TimeSpan MaxAge, string Directive = "")
{
    private static readonly TimeSpan Versioned = TimeSpan.FromDays(365);
    private static readonly TimeSpan Unversioned = TimeSpan.FromHours(1);

    /// <summary>The time for CDNs, or null if <see cref="MaxAge"/> also applies to them.</summary>
    public TimeSpan? SharedMaxAge { get; init; }

    /// <summary>Whether every use needs a revalidation.</summary>
    public bool NoCache { get; init; }

    /// <summary>
    /// Uses the first of these that applies: the dialect's policy, the mount's or the server's setting, a version in
    /// the URL, the origin's lifetime.
    /// </summary>
    public static ClientLifetime Choose(
        ImageRequest request, SourceVersion source, ImageServingOptions options, DateTimeOffset now)
    {
        if (request.IsVersionUnconfirmed) return new(TimeSpan.Zero) { NoCache = true };
        var (mount, origin) = (request.Owner.Mount, CacheDirectives.Parse(source.CacheControl));
        var originMaxAge = origin.SharedMaxAge ?? origin.MaxAge;
        var redirectMax = GetRedirectMax(source, now);
        if (redirectMax < originMaxAge) originMaxAge = redirectMax;
        if (mount.Dialect.GetCachePolicy(request.Url, mount.Settings.Ttl, originMaxAge) is { } policy)
            return new(policy.MaxAge, policy.Directive);
        if ((mount.Settings.Ttl ?? options.Ttl) is { } configured) return new(configured);
        return request.Url.HasVersion ? new(Versioned) : Follow(origin, source, now).Cap(redirectMax);
    }

    /// <summary>Returns how much longer the redirects to a source may be used, or null if they set no limit.</summary>
    public static TimeSpan? GetRedirectMax(SourceVersion source, DateTimeOffset now)
    {
        var stated = source.RedirectLifetime - GetAge(source, now);
        if (!source.Redirects.HasFlag(RedirectTraits.WithoutLifetime)) return stated;
        return stated < Unversioned ? stated : Unversioned;
    }

    /// <summary>Returns a lifetime that ends after <paramref name="max"/> at the latest, if that is not null.</summary>
    public ClientLifetime Cap(TimeSpan? max) => this with
    {
        MaxAge = max < MaxAge ? max.Value : MaxAge,
        SharedMaxAge = max < SharedMaxAge ? max : SharedMaxAge,
    };

    // The time that the source has spent in caches is subtracted, because not every proxy honors an Age header.
    private static ClientLifetime Follow(CacheDirectives origin, SourceVersion source, DateTimeOffset now)
    {
        var age = GetAge(source, now);
        var stated = (origin.MaxAge ?? source.Lifetime) - age;
        var shared = origin.SharedMaxAge - age;
        var unstated = shared < Unversioned ? shared.Value : Unversioned;
        return new(stated ?? unstated, origin.MustRevalidate ? "must-revalidate" : "")
        {
            SharedMaxAge = shared,
            NoCache = origin.NoCache,
        };
    }

    private static TimeSpan GetAge(SourceVersion source, DateTimeOffset now) =>
        TimeSpan.FromSeconds(Math.Max(0, (long)(now - source.SaidAt).GetValueOrDefault().TotalSeconds));
}
