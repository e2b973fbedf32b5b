using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace Millrace.Edge.Delivery.Sources;

/// <summary>The validators and caching metadata of a source. Property names are stored in cache entries.</summary>
internal sealed record SourceVersion
{
    /// <summary>The version of a source that has not been fetched.</summary>
    public static SourceVersion None { get; } = new();

    /// <summary>The source's ETag or object version, or null if there is none.</summary>
    public string? Tag { get; init; }

    /// <summary>The source's modification time, or null if it is unknown.</summary>
    public DateTimeOffset? ModifiedAt { get; init; }

    /// <summary>
    /// Identifies the URL that sent the validators, which is the last one if the source redirects. Null if the source
    /// is not on the web, or if a cache file lacks it, whose validators are then not sent.
    /// </summary>
    public string? UrlHash { get; init; }

    /// <summary>The hash of the excerpt that was read of a video behind a redirect, or null.</summary>
    public string? ExcerptHash { get; init; }

    /// <summary>The raw text of the source's Cache-Control header, which may be malformed. Null if absent.</summary>
    public string? CacheControl { get; init; }

    /// <summary>
    /// The source's Expires header minus its Date header. Zero if Expires is invalid or past, and null if absent.
    /// </summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>How long after <see cref="SaidAt"/> the redirects stay valid, or null if none has said so.</summary>
    public TimeSpan? RedirectLifetime { get; init; }

    /// <summary>What applies to at least one of the redirects to the source.</summary>
    public RedirectTraits Redirects { get; init; }

    /// <summary>The time of the response on this server's clock, minus its Age header. Null if never fetched.</summary>
    public DateTimeOffset? SaidAt { get; init; }

    /// <summary>The media type that the source declares, or null if there is none.</summary>
    public string? MediaType { get; init; }

    [JsonIgnore]
    public bool IsRedirected => Redirects.HasFlag(RedirectTraits.Followed);

    /// <summary>The time for clients' conditional requests, or null. A redirect can change to an older file.</summary>
    [JsonIgnore]
    public DateTimeOffset? LastModified => IsRedirected ? null : ModifiedAt;

    /// <summary>Whether the source or a redirect to it must stay out of the caches in front of the edge.</summary>
    [JsonIgnore]
    public bool IsPrivate =>
        Redirects.HasFlag(RedirectTraits.Private) || !CacheDirectives.Parse(CacheControl).IsStorable;

    /// <summary>Returns a <see cref="UrlHash"/>. The URL itself can be long, and can contain a signature.</summary>
    public static string HashUrl(Uri url) =>
        Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(url.OriginalString)));

    /// <summary>Returns whether the version has a validator from this URL. Other files can have the same one.</summary>
    public bool HasValidatorFor(Uri url) => (Tag is not null || ModifiedAt is not null) && UrlHash == HashUrl(url);
}

/// <summary>The properties of a redirect that affect caching. The numeric values are stored.</summary>
[Flags]
internal enum RedirectTraits
{
    None = 0,

    /// <summary>Every redirect has this trait.</summary>
    Followed = 1,

    /// <summary>The redirect is temporary, and does not say how long it stays valid.</summary>
    WithoutLifetime = 2,

    /// <summary>The redirect has <c>private</c> or <c>no-store</c>.</summary>
    Private = 4,

    /// <summary>The redirect has <c>no-store</c>.</summary>
    NoStore = 8,
}
