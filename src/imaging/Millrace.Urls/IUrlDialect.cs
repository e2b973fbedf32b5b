using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// A URL syntax for requesting images, including its signature scheme. Implementations are thread-safe.
/// </summary>
public interface IUrlDialect
{
    /// <summary>
    /// Verifies and parses a URL. Invalid input never throws. The caller checks the expiration time and whether the
    /// source is allowed.
    /// </summary>
    /// <param name="target">The raw request target, without the server's path prefix and the tenant prefix.</param>
    UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules);
}

/// <summary>The result of <see cref="IUrlDialect.Parse"/>.</summary>
public abstract record UrlParseResult;

/// <summary>The URL requests an image.</summary>
public sealed record ParsedImageUrl(ImageUrl Url) : UrlParseResult;

/// <summary>The URL requests the metadata of an image.</summary>
public sealed record ParsedInfoUrl(InfoUrl Url) : UrlParseResult;

/// <summary>The URL is malformed, or has an option that is not allowed.</summary>
public sealed record InvalidUrl(ImageUrlError Error) : UrlParseResult;

/// <summary>The URL's signature is missing or wrong.</summary>
public sealed record InvalidSignature : UrlParseResult;
