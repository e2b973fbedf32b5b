using System.Buffers.Text;
using System.ComponentModel.DataAnnotations;
using Millrace.Core.Identity;
using Millrace.Edge.Delivery.Owners;
using Millrace.Edge.Delivery.Sources;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Signing;
using Millrace.Urls.Signing;

namespace Millrace.Edge.Delivery;

/// <summary>Settings for serving images by URL. Configuration section: <c>Pictures</c>.</summary>
public sealed record ImageServingOptions : IValidatableObject
{
    public const string Section = "Pictures";

    private const string DefaultTenant = "open";

    /// <summary>
    /// Account whose originals, signing pairs and presets work in image URLs without <c>/t/TENANT/</c>, together with
    /// these settings. The account of a new server is named <c>first</c>. Its plan applies to those URLs, and its keys
    /// can sign them for every source in <c>Pictures:Sources</c>. In a region, use the tenant's ID, on the edges and on
    /// management. Ignored with <c>--open</c>. Default: none.
    /// </summary>
    public string Site { get; init; } = "";

    /// <summary>
    /// Tenant ID under which the server's own URLs are recorded if <c>Site</c> is not set. These are the URLs that
    /// select no tenant by host name or by <c>/t/TENANT/</c>. Default: <c>open</c>.
    /// </summary>
    [Required, StringLength(IdentityNames.LengthMax)] public string Tenant { get; init; } = DefaultTenant;

    /// <summary>
    /// URL dialect to serve at the root, in addition to those in <c>Dialects</c>: <c>imgproxy</c>, <c>thumbor</c>,
    /// <c>cloudflare</c>, <c>nextjs</c>, <c>imagesharp</c> or <c>imgix</c>. Can also be set with <c>--dialect</c>.
    /// Default: <c>imgproxy</c> if <c>Dialects</c> is empty, otherwise none.
    /// </summary>
    public string Dialect { get; init; } = "";

    /// <summary>URL dialects for the server's own URLs, by host name and path prefix. Default: none.</summary>
    public IReadOnlyList<DialectSettings> Dialects { get; init; } = [];

    /// <summary>
    /// Key and salt pairs for signing the server's own URLs. A signature from any pair is accepted. Tenants' pairs are
    /// stored in the management service. Default: none.
    /// </summary>
    public IReadOnlyList<SigningPairOptions> SigningPairs { get; init; } = [];

    /// <summary>Length to which signatures are truncated, in bytes. Range: 1 to 32. Default: 32.</summary>
    [Range(1, UrlSignature.BytesMax)] public int SignatureSize { get; init; } = UrlSignature.BytesMax;

    /// <summary>Signatures that are accepted without verification for the server's own URLs. Default: none.</summary>
    public IReadOnlyList<string> TrustedSignatures { get; init; } = [];

    /// <summary>
    /// Whether the server's own URLs can be unsigned, as in <c>/unsafe/…</c>. If enabled, any client that can reach the
    /// server can request any allowed source image at any size. Default: false; <c>--open</c> also allows unsigned
    /// URLs.
    /// </summary>
    public bool AllowUnsigned { get; init; }

    /// <summary>
    /// Token that every request for an image URL must send as <c>Authorization: Bearer TOKEN</c>, including requests
    /// for tenants' URLs. Intended for a server behind a proxy that adds the header. Default: none.
    /// </summary>
    public string Secret { get; init; } = "";

    /// <summary>
    /// Whether responses report the size of the source in <c>X-Origin-Content-Length</c>, <c>X-Origin-Width</c> and
    /// <c>X-Origin-Height</c>, and of the result in <c>X-Result-Width</c> and <c>X-Result-Height</c>. Default: false.
    /// </summary>
    public bool DebugHeaders { get; init; }

    /// <summary>
    /// Time for which browsers and CDNs can cache an image (<c>Cache-Control: max-age</c>). Range: 0 to 10 years.
    /// Default: 1 year for a URL with a version, such as <c>cb:2</c>. Other URLs get the lifetime that the source's
    /// origin states, or else 1 hour.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan? Ttl { get; init; }

    /// <summary>
    /// Whether to forward the source's <c>Cache-Control</c> header unchanged, if present, even if <c>Ttl</c> is set or
    /// the URL has a version. Default: false.
    /// </summary>
    public bool PassCacheControl { get; init; }

    /// <summary>
    /// Whether the server's own URLs are public for <c>Ttl</c> even if the origin sends <c>private</c> or
    /// <c>no-store</c>, as in imgproxy. CDNs then serve those images to anyone who has the URL. <c>PassCacheControl</c>
    /// takes precedence. Default: false.
    /// </summary>
    public bool IgnorePrivate { get; init; }

    /// <summary>
    /// Whether responses include a <c>Link</c> header with the source URL as the canonical URL. Default: false.
    /// </summary>
    public bool LinkCanonical { get; init; }

    /// <summary>
    /// Whether the <c>Sec-CH-Width</c> and <c>Sec-CH-DPR</c> client hints set the default width and device pixel ratio.
    /// Default: false.
    /// </summary>
    public bool ClientHints { get; init; }

    /// <summary>
    /// Origins allowed to read responses through CORS, for example <c>https://example.com</c>, or <c>*</c> for any
    /// origin. Also applies to POST conversions. The CORS header is sent with every response, because caches reuse the
    /// same response for image elements and scripts. With <c>--open</c>, pages of the listed origins can also change
    /// stored data, which <c>*</c> allows only for loopback origins. Default: none, so pages can display images but
    /// scripts cannot read them.
    /// </summary>
    public IReadOnlyList<string> AllowOrigins { get; init; } = [];

    /// <summary>
    /// Source URL of the fallback image for the server's own URLs. The fallback image is returned if the requested
    /// image cannot be fetched or processed. Default: empty (no fallback).
    /// </summary>
    public string Fallback { get; init; } = "";

    /// <summary>
    /// Path of a fallback image file, which is read at startup. Takes precedence over <c>Fallback</c>. Default: none.
    /// </summary>
    public string FallbackPath { get; init; } = "";

    /// <summary>A fallback image in Base64. Takes precedence over <c>FallbackPath</c>. Default: none.</summary>
    public string FallbackData { get; init; } = "";

    /// <summary>
    /// Status of responses with a fallback image, or 0 for the status of the error that caused the fallback. Applies to
    /// the server's own URLs. Range: 0, or 200 to 599 if the status allows a body. Default: 200.
    /// </summary>
    [RegularExpression(
        "0|(?!204|205|304)[2-5][0-9][0-9]", ErrorMessage = "{0} must be 0 or an HTTP status that allows a body")]
    public int FallbackStatus { get; init; } = 200;

    /// <summary>
    /// Time for which browsers and CDNs can cache a fallback image. Range: 0 to 10 years. Default: 0 (not cached).
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "3650.00:00:00")]
    public TimeSpan FallbackTtl { get; init; }

    internal string? FallbackSource => FallbackData.Length + FallbackPath.Length > 0 ? FallbackImageStore.Source
        : Fallback.Length > 0 ? Fallback
        : null;

    /// <summary>Returns only the section name, so that the secret is not revealed.</summary>
    public override string ToString() => Section;

    /// <summary>Returns the signatures that the server's own URLs can have.</summary>
    /// <param name="isOpen">Whether the server runs with <c>--open</c>, which accepts unsigned URLs.</param>
    public SigningPolicy CreateSigningPolicy(bool isOpen) =>
        new([.. SigningPairs.Select(pair => new UrlSigningPair("settings", pair.Key, pair.Salt))], SignatureSize)
        {
            Trusted = TrustedSignatures,
            AllowsUnsigned = AllowUnsigned || isOpen,
        };

    internal byte[] ReadFallbackImage() => FallbackData.Length == 0 && FallbackPath.Length > 0
        ? File.ReadAllBytes(FallbackPath)
        : Convert.FromBase64String(FallbackData);

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext)
    {
        if (!SigningPairs.All(pair => pair.IsValid))
        {
            yield return new("SigningPairs: each Key (IMGPROXY_KEY) and Salt (IMGPROXY_SALT) must be "
                + "an even number of hexadecimal digits.");
        }
        if (Site.Length > 0 && Tenant != DefaultTenant)
            yield return new("Site: cannot be combined with Pictures:Tenant, which it replaces. Remove one of them.");
        if (ServerDialects.Check(this) is { } error) yield return new(error);
        if (!Base64.IsValid(FallbackData)) yield return new("FallbackData: not valid Base64.");
        foreach (var origin in AllowOrigins.Where(origin => !IsOrigin(origin)))
            yield return new($"AllowOrigins: '{origin}' is not valid. Use * or an origin such as https://example.com.");
    }

    private static bool IsOrigin(string text) => text == "*"
        || (Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            && url.GetLeftPart(UriPartial.Authority) == text);
}

/// <summary>A key and salt for signing URLs. <see cref="ToString"/> reveals neither value.</summary>
public sealed record SigningPairOptions
{
    /// <summary>Signing key in hexadecimal. The minimum length is 1 byte; 32 bytes are recommended.</summary>
    public string Key { get; init; } = "";

    /// <summary>Signing salt in hexadecimal. The minimum length is 1 byte; 32 bytes are recommended.</summary>
    public string Salt { get; init; } = "";

    public override string ToString() => "a signing pair";

    internal bool IsValid => IsHexadecimal(Key) && IsHexadecimal(Salt);

    private static bool IsHexadecimal(string text) =>
        text.Length > 0 && text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit);
}
