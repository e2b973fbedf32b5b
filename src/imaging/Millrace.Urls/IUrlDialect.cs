using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// A URL syntax for requesting images, including its signature scheme. Implementations are thread-safe.
/// </summary>
public interface IUrlDialect
{
    /// <summary>The lowercase name in settings, commands and stored data.</summary>
    string Name { get; }

    /// <summary>Whether URLs can be signed. If not, allowed sources and sizes are required.</summary>
    bool HasSignatures { get; }

    /// <summary>
    /// The start of every URL, such as <c>/_next/image</c>, or an empty string. A dialect with a fixed path can share
    /// its host name and path prefix with other dialects.
    /// </summary>
    string FixedPath => "";

    /// <summary>Whether a path with one segment, such as <c>/photo.jpg</c>, can be an image URL.</summary>
    bool AllowsSingleSegment => false;

    /// <summary>The allowed sizes if the settings list none. An empty list allows all sizes.</summary>
    IReadOnlyList<string> DefaultSizes => [];

    /// <summary>The allowed qualities if the settings list none. An empty list allows all qualities.</summary>
    IReadOnlyList<int> DefaultQualities => [];

    /// <summary>
    /// Verifies and parses a URL. Invalid input never throws. The mount's policy then decides what the URL may do.
    /// </summary>
    /// <param name="target">The raw request target with its query, without path prefixes and the tenant prefix.</param>
    /// <param name="rules">The owner's rules. Relative sources start at <see cref="ImageUrlRules.BaseUrl"/>.</param>
    UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules);

    /// <summary>
    /// Returns the name of an ignored option if its vendor documents it as adding, hiding or moving content. Such a URL
    /// is rejected. Returns null for an encoder hint, and for a name that the vendor does not know.
    /// </summary>
    /// <param name="ignored">An entry of <see cref="ImageUrl.IgnoredOptions"/>.</param>
    string? FindContentOption(string ignored);

    /// <summary>Returns an unsigned example target that resizes an image in the <c>--images</c> directory.</summary>
    /// <param name="path">The percent-encoded path of the image, without a leading slash.</param>
    string GetExample(string path);

    /// <summary>
    /// Returns the target with a signature, which replaces any signature or placeholder in it. A dialect with
    /// signatures must implement this method.
    /// </summary>
    /// <param name="signing">A policy with at least one pair. The first pair signs the URL.</param>
    string Sign(string target, SigningPolicy signing) => target;

    /// <summary>Returns the bytes of a key in the settings, or null if it should be Base64 but is not.</summary>
    byte[]? DecodeKey(string text) => Encoding.UTF8.GetBytes(text);

    /// <summary>Returns an error in the dialect's own format, or null to respond with problem details.</summary>
    ErrorResponse? FormatError(UrlFailure failure) => null;

    /// <summary>Returns how long a public image may be cached, or null to use the configured TTL.</summary>
    /// <param name="ttl">The TTL in the dialect's settings, or null if there is none.</param>
    /// <param name="sourceMaxAge">The lifetime in the source's Cache-Control header, or null if there is none.</param>
    CachePolicy? GetCachePolicy(ImageUrl url, TimeSpan? ttl, TimeSpan? sourceMaxAge) => null;

    /// <summary>Returns the dialect's own headers for a successful response.</summary>
    /// <param name="format">The format of the image in the body, or null if there is none.</param>
    IReadOnlyList<(string Name, string Value)> GetHeaders(CacheOutcome cache, ImageFormat? format) => [];
}

/// <summary>The result of <see cref="IUrlDialect.Parse"/>.</summary>
public abstract record UrlParseResult;

/// <summary>A URL that its dialect has accepted.</summary>
public abstract record ParsedUrl : UrlParseResult
{
    /// <summary>Whether a key has signed this URL. A trusted signature fits every URL, so it does not count.</summary>
    public bool IsSigned { get; init; }

    /// <summary>Every source that the URL names: its image, its fallback image and its watermarks.</summary>
    public abstract IEnumerable<string> GetSources();
}

/// <summary>The URL requests an image.</summary>
public sealed record ParsedImageUrl(ImageUrl Url) : ParsedUrl
{
    /// <summary>The size to compare with the allowed sizes, or null to use the size in the transform.</summary>
    public RequestedSize? Size { get; init; }

    /// <summary>The quality to compare with the allowed qualities, or null to use those in <see cref="Url"/>.</summary>
    public int? Quality { get; init; }

    public override IEnumerable<string> GetSources()
    {
        yield return Url.Source;
        if (Url.FallbackSource is { } fallback) yield return fallback;
        foreach (var watermark in Url.WatermarkSources ?? []) yield return watermark;
    }
}

/// <summary>The size that a URL requests, in device pixels. A dimension is 0 if the URL does not set it.</summary>
public readonly record struct RequestedSize(int Width, int Height);

/// <summary>The URL requests the metadata of an image.</summary>
public sealed record ParsedInfoUrl(InfoUrl Url) : ParsedUrl
{
    public override IEnumerable<string> GetSources() => [Url.Source];
}

/// <summary>The URL is malformed, or has an option that is not allowed.</summary>
public sealed record InvalidUrl(ImageUrlError Error) : UrlParseResult;

/// <summary>The URL's signature is missing or wrong.</summary>
public sealed record InvalidSignature : UrlParseResult;

/// <summary>The URL is accepted without a signature, but names an original that is not published.</summary>
public sealed record SignatureRequired : UrlParseResult;

/// <summary>The URL names a source outside its mount.</summary>
public sealed record SourceOutsideMount(string Source, bool IsEncrypted) : UrlParseResult;
