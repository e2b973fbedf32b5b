using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Delivery.Pipeline;
using Millrace.Edge.Delivery.Requests;
using Millrace.Edge.Delivery.Sources;

namespace Millrace.Edge.Delivery.Responses;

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
        SetLifetime(headers, request, source, status, options, now);
        var isRedirectPrivate = IsRedirectPrivate(request, source, options);
        if (isRedirectPrivate && source.Redirects.HasFlag(RedirectTraits.NoStore))
            headers.CacheControl = "private, no-store";
        else if (request.Url.IsPrivate || isRedirectPrivate)
            headers.CacheControl = MakePrivate(headers.CacheControl.ToString());
    }

    private static void SetLifetime(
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
            var limit = Enumerable.Min([remaining, ClientLifetime.GetRedirectMax(source, now)]);
            headers.CacheControl = limit is { } left ? Cap(forwarded, age + ToSeconds(left)) : forwarded;
        }
        else
        {
            var visible = IgnoresOrigin(request, source, options) ? SourceVersion.None : source;
            var lifetime = ClientLifetime.Choose(request, visible, options, now)
                .Cap(remaining).Cap(GetPrivateRedirectMax(request, source, options));
            headers.CacheControl = GetOwnHeader(CacheDirectives.Parse(visible.CacheControl), status, lifetime);
        }
    }

    private static string MakePrivate(string header) =>
        string.Join(", ", RemoveDirectives(header, "public", "private", "s-maxage").Prepend("private"));

    private static IEnumerable<string> RemoveDirectives(string header, params string[] names) => header
        .Split([',', ';'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
        .Where(directive => !names.Contains(directive.Split('=')[0].Trim(), StringComparer.OrdinalIgnoreCase));

    // By default a fallback is not cached, because the requested image may be available again soon.
    private static void SetForFallback(IHeaderDictionary headers, TimeSpan ttl)
    {
        headers.CacheControl = ttl > TimeSpan.Zero ? Format("public, max-age", ToSeconds(ttl)) : "no-store";
        if (ttl > TimeSpan.Zero) headers["Fallback-Image"] = "1";
    }

    private static bool IsRedirectPrivate(ImageRequest request, SourceVersion source, ImageServingOptions options) =>
        source.Redirects.HasFlag(RedirectTraits.Private) && !IgnoresPrivate(request, options);

    // As for a private source, neither a version nor a setting extends the lifetime.
    private static TimeSpan? GetPrivateRedirectMax(
        ImageRequest request, SourceVersion source, ImageServingOptions options) =>
        IsRedirectPrivate(request, source, options) ? source.RedirectLifetime : null;

    private static bool IgnoresOrigin(ImageRequest request, SourceVersion source, ImageServingOptions options) =>
        IgnoresPrivate(request, options) && !CacheDirectives.Parse(source.CacheControl).IsStorable;

    // The operator's setting must not publish the images of tenants.
    private static bool IgnoresPrivate(ImageRequest request, ImageServingOptions options) =>
        options.IgnorePrivate && request.Owner.Sources.IsServer;

    private static string GetOwnHeader(CacheDirectives origin, CacheStatus status, ClientLifetime lifetime)
    {
        if (origin.NoStore) return "private, no-store";
        if (origin is { Private: true, NoCache: true }) return "private, no-cache";
        if (origin.Private) return Format("private, max-age", ToSeconds(lifetime.Cap(origin.MaxAge).MaxAge));
        if (status == CacheStatus.Stale || lifetime.NoCache) return "public, no-cache";

        var header = Format("public, max-age", ToSeconds(lifetime.MaxAge));
        if (lifetime.SharedMaxAge is { } shared) header += Format(", s-maxage", ToSeconds(shared));
        return lifetime.Directive.Length > 0 ? $"{header}, {lifetime.Directive}" : header;
    }

    // Expires is converted to max-age, because the origin's clock may differ from the edge's.
    private static string? GetOriginHeader(SourceVersion source)
    {
        if (source.Lifetime is not { } lifetime || CacheDirectives.Parse(source.CacheControl).MaxAge is not null)
            return source.CacheControl;
        return Format((source.CacheControl ?? "public") + ", max-age", ToSeconds(lifetime));
    }

    // Rewrites the origin's header so that no cache uses the response after the URL or a redirect expires.
    private static string Cap(string header, long secondsMax)
    {
        var origin = CacheDirectives.Parse(header);
        var directives = RemoveDirectives(header, "max-age", "s-maxage", "stale-while-revalidate", "stale-if-error")
            .Append(Format("max-age", origin.MaxAge is { } age ? Math.Min(ToSeconds(age), secondsMax) : 0));
        if (origin.SharedMaxAge is { } shared)
            directives = directives.Append(Format("s-maxage", Math.Min(ToSeconds(shared), secondsMax)));
        return string.Join(", ", directives);
    }

    private static long ToSeconds(TimeSpan time) => Math.Max(0, (long)time.TotalSeconds);

    private static string Format(string name, long seconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{name}={seconds}");
}
