using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Delivery.Cache;
using Millrace.Edge.Delivery.Sources;
using Millrace.Urls;

namespace Millrace.Edge.Delivery;

/// <summary>The response headers that tell browsers and CDNs how long they may use an image.</summary>
internal static class CachingHeaders
{
    /// <summary>The header that reports what the cache did (RFC 9211).</summary>
    public const string StatusHeader = "Cache-Status";

    public static string FormatStatus(CacheStatus status, bool isCollapsed)
    {
        var text = status switch
        {
            CacheStatus.Hit => "Millrace; hit",
            CacheStatus.Stale => "Millrace; hit; detail=stale",
            CacheStatus.Revalidated => "Millrace; fwd=stale; fwd-status=304",
            CacheStatus.Replaced => "Millrace; fwd=stale",
            CacheStatus.Miss => "Millrace; fwd=miss",
            _ => "Millrace; fwd=bypass",
        };
        return isCollapsed && status is not (CacheStatus.Hit or CacheStatus.Stale) ? text + "; collapsed" : text;
    }

    /// <summary>Sets Cache-Control, and Age if the origin's lifetime is forwarded.</summary>
    public static void Set(
        IHeaderDictionary headers, ImageRequest request, SourceVersion source, CacheStatus status,
        ImageServingOptions options, DateTimeOffset now)
    {
        var remaining = request.Url.ExpiresAt - now;
        if (request.IsPrivate)
        {
            headers.CacheControl = "private, no-cache";
        }
        else if (request.IsFallback)
        {
            SetForFallback(headers, remaining < options.FallbackTtl ? remaining.Value : options.FallbackTtl);
        }
        else if (options.PassCacheControl && GetOriginHeader(source) is { } forwarded)
        {
            var age = ToSeconds(now - source.SaidAt ?? TimeSpan.Zero);
            if (age > 0) headers.Age = age.ToString(CultureInfo.InvariantCulture);
            headers.CacheControl = remaining is { } left ? Cap(forwarded, age + ToSeconds(left)) : forwarded;
        }
        else
        {
            var origin = GetDirectives(request, source, options);
            var (ttl, directive) = GetPolicy(request, origin, options);
            headers.CacheControl = GetOwnHeader(origin, status, remaining < ttl ? remaining.Value : ttl, directive);
        }
    }

    // By default a fallback is not cached, because the requested image may be available again soon.
    private static void SetForFallback(IHeaderDictionary headers, TimeSpan ttl)
    {
        headers.CacheControl = ttl > TimeSpan.Zero ? Format("public, max-age", ToSeconds(ttl)) : "no-store";
        if (ttl > TimeSpan.Zero) headers["Fallback-Image"] = "1";
    }

    // The operator's setting must not publish the images of tenants.
    private static CacheDirectives GetDirectives(
        ImageRequest request, SourceVersion source, ImageServingOptions options)
    {
        var origin = CacheDirectives.Parse(source.CacheControl);
        return !origin.IsStorable && options.IgnorePrivate && request.Owner.Sources.IsServer ? default : origin;
    }

    private static CachePolicy GetPolicy(ImageRequest request, CacheDirectives origin, ImageServingOptions options)
    {
        var mount = request.Owner.Mount;
        return mount.Dialect.GetCachePolicy(request.Url, mount.Settings.Ttl, origin.SharedMaxAge ?? origin.MaxAge)
            ?? new(mount.Settings.Ttl ?? options.Ttl);
    }

    private static string GetOwnHeader(CacheDirectives origin, CacheStatus status, TimeSpan ttl, string directive) =>
        origin switch
        {
            { NoStore: true } => "private, no-store",
            { Private: true, NoCache: true } => "private, no-cache",
            { Private: true } =>
                Format("private, max-age", ToSeconds(origin.MaxAge < ttl ? origin.MaxAge.Value : ttl)),
            _ when status == CacheStatus.Stale => "public, no-cache",
            _ => Format("public, max-age", ToSeconds(ttl)) + (directive.Length > 0 ? ", " + directive : ""),
        };

    // Expires is converted to max-age, because the origin's clock may differ from the edge's.
    private static string? GetOriginHeader(SourceVersion source)
    {
        if (source.Lifetime is not { } lifetime || CacheDirectives.Parse(source.CacheControl).MaxAge is not null)
            return source.CacheControl;
        return Format((source.CacheControl ?? "public") + ", max-age", ToSeconds(lifetime));
    }

    // Rewrites the origin's header so that no cache uses the response after the URL expires.
    private static string Cap(string header, long secondsMax)
    {
        var origin = CacheDirectives.Parse(header);
        var directives = header.Split(
            [',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Where(directive => directive.Split('=')[0].Trim().ToLowerInvariant()
                is not ("max-age" or "s-maxage" or "stale-while-revalidate" or "stale-if-error"))
            .Append(Format("max-age", origin.MaxAge is { } age ? Math.Min(ToSeconds(age), secondsMax) : 0));
        if (origin.SharedMaxAge is { } shared)
            directives = directives.Append(Format("s-maxage", Math.Min(ToSeconds(shared), secondsMax)));
        return string.Join(", ", directives);
    }

    private static long ToSeconds(TimeSpan time) => Math.Max(0, (long)time.TotalSeconds);

    private static string Format(string name, long seconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{name}={seconds}");
}
