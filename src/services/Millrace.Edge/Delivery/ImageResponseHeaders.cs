using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Edge.Conversion;
using Millrace.Imaging.Formats;

namespace Millrace.Edge.Delivery;

/// <summary>What an answer with a picture tells browsers and the caches between.</summary>
internal static class ImageResponseHeaders
{
    // Styles are what an SVG brings along; a page, script or frame it is not.
    private const string SandboxPolicy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; sandbox";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private const string DefaultFileName = "image";

    /// <summary>Sets those that an answer without a body has too.</summary>
    public static void Set(
        HttpContext context, ImageRequest request, ConversionContext call, InspectedSource seen,
        ImageServingOptions options,
        DateTimeOffset now)
    {
        var version = seen.Version;
        var headers = context.Response.Headers;
        headers.ETag = call.Tag;
        if (version.ModifiedAt is { } modified) headers.LastModified = modified.ToString("R");
        headers.CacheControl = GetCacheControl(request, seen, options, now);
        if (options.PassCacheControl && version is { CacheControl: not null, SaidAt: { } said } && now - said >= Second)
            headers.Age = ((long)(now - said).TotalSeconds).ToString(CultureInfo.InvariantCulture);
        if (request.Vary.Length > 0) headers.Vary = request.Vary;
        SetCorsHeaders(headers, options.AllowOrigins);
        headers.ContentSecurityPolicy = SandboxPolicy;
        // Any page may show a picture; who may read it, CORS says.
        headers["Cross-Origin-Resource-Policy"] = "cross-origin";
        if (options.LinkCanonical && Uri.TryCreate(request.Source.Source, UriKind.Absolute, out var source)
            && source.Scheme is "http" or "https")
        {
            headers.Link = $"<{source.AbsoluteUri}>; rel=\"canonical\"";
        }
    }

    /// <summary>Says under which name a picture is saved, and whether at once.</summary>
    /// <param name="request">What was asked for.</param>
    /// <param name="format">The picture's; null: it is none that is known.</param>
    public static string GetContentDisposition(ImageRequest request, ImageFormat? format)
    {
        var own = GetFileName(request.Source.Source);
        var dot = own.LastIndexOf('.');
        var name = (request.Url.FileName ?? (dot > 0 ? own[..dot] : own))
            + (format?.Extension() ?? (dot > 0 ? own[dot..] : ""));
        var kind = request.Url.IsAttachment ? "attachment" : "inline";
        var plain = string.Concat(name.Select(letter => letter is < ' ' or > '~' or '"' or '\\' or '%' ? '_' : letter));
        return plain == name
            ? $"{kind}; filename=\"{name}\""
            : $"{kind}; filename=\"{plain}\"; filename*=UTF-8''{Uri.EscapeDataString(name)}";
    }

    /// <summary>Whether the caller has what would be answered (RFC 9110, 13.2.2).</summary>
    public static bool IsUnchanged(IHeaderDictionary asked, string tag, DateTimeOffset? modifiedAt)
    {
        if (asked.IfNoneMatch.Count > 0) return ResultETag.Matches(asked.IfNoneMatch, tag);
        return modifiedAt is { } at && DateTimeOffset.TryParseExact(
            asked.IfModifiedSince.ToString(), "R", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var since) && at.ToUnixTimeSeconds() <= since.ToUnixTimeSeconds();
    }

    // Told to everybody: an answer that <img> got is kept by caches, and given to scripts of allowed sites too.
    private static void SetCorsHeaders(IHeaderDictionary headers, IReadOnlyList<string> origins)
    {
        if (origins.Contains("*")) headers.AccessControlAllowOrigin = "*";
        else if (origins.Count == 1) headers.AccessControlAllowOrigin = origins[0];
        else if (origins.Count > 1) headers.AppendCommaSeparatedValues("Vary", "Origin");
    }

    private static string GetCacheControl(
        ImageRequest request, InspectedSource seen, ImageServingOptions options, DateTimeOffset now)
    {
        // What stands in for another is not kept: that one may be back in a moment.
        if (request.Source.Source != request.Url.Source) return "no-store";
        if (options.PassCacheControl && seen.Version.CacheControl is { } own) return own;
        // The new one is there in a moment.
        if (seen.IsStale) return "public, no-cache";
        var left = request.Url.ExpiresAt - now;
        var seconds = (long)(left < options.Ttl ? left.Value : options.Ttl).TotalSeconds;
        return string.Create(CultureInfo.InvariantCulture, $"public, max-age={Math.Max(0, seconds)}");
    }

    // The last part of its path.
    private static string GetFileName(string source)
    {
        var path = source.AsSpan(source.IndexOf("://", StringComparison.Ordinal) + 3);
        var end = path.IndexOfAny('?', '#');
        if (end >= 0) path = path[..end];
        var slash = path.LastIndexOf('/');
        var name = slash < 0 ? "" : Uri.UnescapeDataString(path[(slash + 1)..]);
        return name.Length == 0 ? DefaultFileName : name;
    }
}
