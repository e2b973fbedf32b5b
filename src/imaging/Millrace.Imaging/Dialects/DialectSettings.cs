using System.Text.Json.Serialization;

namespace Millrace.Imaging.Dialects;

/// <summary>
/// Mounts a URL dialect for the server or for a tenant. The property names are setting names, and are also stored in
/// the management database and sent to edges. <see cref="ToString"/> omits the key.
/// </summary>
public sealed record DialectSettings
{
    public DialectSettings()
    {
    }

    /// <summary>For JSON. The identity feed omits false values, so an absent field must not get the default.</summary>
    [JsonConstructor]
    public DialectSettings(bool respectOrientation) => RespectOrientation = respectOrientation;

    /// <summary>
    /// Name of the dialect: <c>imgproxy</c>, <c>thumbor</c>, <c>cloudflare</c>, <c>nextjs</c>, <c>imagesharp</c> or
    /// <c>imgix</c>. Required.
    /// </summary>
    public string Name { get => field ?? ""; init; }

    /// <summary>Path that precedes the dialect's URLs, for example <c>/thumbs</c>. Default: none (the root).</summary>
    public string? PathPrefix { get; init; }

    /// <summary>Lowercase host name, without a port, on which the dialect is served. Default: all host names.</summary>
    public string? Host { get; init; }

    /// <summary>
    /// Base for relative sources, for example <c>https://www.example.com/</c> or <c>s3://photos/</c>. Default:
    /// <c>Pictures:Url:BaseUrl</c>. If that is empty, dialects other than imgproxy use the <c>--images</c> directory.
    /// </summary>
    public string? BaseUrl { get; init; }

    /// <summary>
    /// Allowed source URL prefixes, in the syntax of <c>Pictures:Sources:Allowed</c>, which also applies. Sources under
    /// the base URL are allowed too, unless an entry names a part of it. Default: none, which restricts unsigned URLs
    /// to the base URL.
    /// </summary>
    public IReadOnlyList<string> Sources { get => field ?? []; init; }

    /// <summary>
    /// Allowed sizes in device pixels: <c>640</c> (width only), <c>x480</c> (height only), <c>640x480</c>, or
    /// <c>original</c> (neither). A <c>*</c> matches any value, as in <c>640x*</c>. Required for <c>cloudflare</c>.
    /// Default: the default widths of Next.js for <c>nextjs</c>, and all sizes for other dialects.
    /// </summary>
    public IReadOnlyList<string> Sizes { get => field ?? []; init; }

    /// <summary>
    /// Value from which <c>imagesharp</c> ignores <c>width</c>, like Umbraco's <c>MaxWidth</c>. Together with
    /// <c>MaxHeight</c>, it can replace <c>Sizes</c>. Default: 0 (no maximum).
    /// </summary>
    public int MaxWidth { get; init; }

    /// <summary>
    /// Value from which <c>imagesharp</c> ignores <c>height</c>, like Umbraco's <c>MaxHeight</c>. Default: 0 (no
    /// maximum).
    /// </summary>
    public int MaxHeight { get; init; }

    /// <summary>
    /// Allowed qualities, from 1 to 100. Default: 75 for <c>nextjs</c>, and all qualities for other dialects.
    /// </summary>
    public IReadOnlyList<int> Qualities { get => field ?? []; init; }

    /// <summary>
    /// Allowed options, under the dialect's own names: <c>width</c> allows any value, and <c>fit=cover</c> only one.
    /// Unsigned URLs get the exact file, or a photo's location, only through an option that is listed here. Default:
    /// all options.
    /// </summary>
    public IReadOnlyList<string> Options { get => field ?? []; init; }

    /// <summary>
    /// Options to ignore if Millrace cannot apply them, such as <c>txt</c> or <c>redact</c>. Default: none, so a URL is
    /// rejected if such an option would add, hide or move content.
    /// </summary>
    public IReadOnlyList<string> IgnoreOptions { get => field ?? []; init; }

    /// <summary>
    /// Whether to reject sources that have a query or a redundant spelling, such as <c>a//b.jpg</c>. Each such variant
    /// costs a conversion. Default: false.
    /// </summary>
    public bool PlainSources { get; init; }

    /// <summary>
    /// Formats to select from the Accept header, in order of preference, for example <c>avif</c>, <c>webp</c>. Default:
    /// <c>Pictures:Url:AutoFormats</c>, or the dialect's own default if that is empty.
    /// </summary>
    public IReadOnlyList<string> AutoFormats { get => field ?? []; init; }

    /// <summary>
    /// Time for which browsers and CDNs can cache an image. Range: 0 to 10 years. Default: the dialect's own default,
    /// or <c>Pictures:Ttl</c> if it has none.
    /// </summary>
    public TimeSpan? Ttl { get; init; }

    /// <summary>
    /// Whether a dialect with signatures also accepts unsigned URLs. Requires allowed sources or a base URL. Default:
    /// false.
    /// </summary>
    public bool AllowUnsigned { get; init; }

    /// <summary>
    /// Whether <c>imagesharp</c> returns the whole file for an unsigned URL without commands, as ImageSharp.Web does.
    /// Default: false.
    /// </summary>
    public bool AllowUnsignedFiles { get; init; }

    /// <summary>Whether <c>nextjs</c> returns SVG sources, sanitized, instead of an error. Default: false.</summary>
    public bool AllowSvg { get; init; }

    /// <summary>
    /// Signing key as text, such as thumbor's <c>SECURITY_KEY</c> or imgix's token, or in Base64 for
    /// <c>imagesharp</c>. Replaces <c>Pictures:SigningPairs</c> for this dialect. Not valid for <c>imgproxy</c>, which
    /// also needs a salt. Default: none.
    /// </summary>
    public string? Key { get; init; }

    /// <summary>
    /// Number of characters to which <c>thumbor</c> signatures are truncated, like imagor's
    /// <c>IMAGOR_SIGNER_TRUNCATE</c>. Range: 8 to 88, or 0 for whole signatures. Default: 0.
    /// </summary>
    public int SignatureLength { get; init; }

    /// <summary>
    /// Whether <c>thumbor</c> applies the EXIF orientation, which other dialects always do. Turn it off if the
    /// manual crops in your URLs refer to the pixels as they are stored. Default: true.
    /// </summary>
    public bool RespectOrientation { get; init; } = true;

    /// <summary>
    /// Whether <c>thumbor</c> ignores <c>smart</c> and crops by the alignment, as thumbor does without detectors.
    /// Default: false.
    /// </summary>
    public bool IgnoreSmart { get; init; }

    /// <summary>
    /// Whether the <c>thumbor</c> filters <c>blur</c>, <c>contrast</c>, <c>fill</c> and <c>saturation</c> work as in
    /// imagor. Default: false.
    /// </summary>
    public bool ImagorFilters { get; init; }

    public override string ToString() => $"{Name} at {Host}{PathPrefix}/";
}
