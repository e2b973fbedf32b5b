using System.ComponentModel;
using Millrace.Imaging.Dialects;

namespace Millrace.Management.Tenants;

/// <summary>The URL dialects in which a tenant's images are served.</summary>
internal sealed record DialectsForm
{
    [Description("The dialects to serve (at most 8). If the list is empty, imgproxy URLs are served. Otherwise, only "
        + "the listed dialects are served.")]
    public required IReadOnlyList<DialectForm> Dialects { get; init; }
}

/// <summary>One of a tenant's URL dialects.</summary>
internal sealed record DialectForm
{
    [Description("The dialect: imgproxy, thumbor, cloudflare, nextjs, imagesharp or imgix.")]
    public required string Name { get; init; }

    [Description("Path between the tenant's host name or /t/TENANT and the dialect's URLs, such as /thumbs.")]
    public string? PathPrefix { get; init; }

    [Description("The only host name on which the dialect is served. Omit to serve it on all of the tenant's URLs.")]
    public string? Host { get; init; }

    [Description("Base for relative sources, such as https://www.example.com/. The tenant's allowed sources apply.")]
    public string? BaseUrl { get; init; }

    [Description("Allowed source URL prefixes (at most 20), such as https://www.example.com/public/. The base URL is "
        + "allowed too, unless an entry names a part of it. If omitted, unsigned URLs stay under the base URL.")]
    public IReadOnlyList<string>? Sources { get; init; }

    [Description("Allowed sizes (at most 200): 640, x480, 640x480 or original, where * matches any value. Required if "
        + "URLs can be unsigned, except that nextjs defaults to the widths of Next.js.")]
    public IReadOnlyList<string>? Sizes { get; init; }

    [Description("Value from which imagesharp ignores width, as Umbraco does. With maxHeight, it can replace sizes.")]
    public int? MaxWidth { get; init; }

    [Description("Value from which imagesharp ignores height, as Umbraco does.")]
    public int? MaxHeight { get; init; }

    [Description("Allowed qualities, from 1 to 100. Default: 75 for nextjs, and all qualities for other dialects.")]
    public IReadOnlyList<int>? Qualities { get; init; }

    [Description("Allowed options, under the dialect's own names, such as width or fit=cover. Default: all options.")]
    public IReadOnlyList<string>? Options { get; init; }

    [Description("Options to ignore if they cannot be applied, such as txt. Default: none, so a URL is rejected if "
        + "such an option would add, hide or move content.")]
    public IReadOnlyList<string>? IgnoreOptions { get; init; }

    [Description("Whether to reject sources that have a query or a redundant spelling. Default: false.")]
    public bool? PlainSources { get; init; }

    [Description("Formats to select from the Accept header, in order of preference, such as avif and webp.")]
    public IReadOnlyList<string>? AutoFormats { get; init; }

    [Description("Time for which browsers and CDNs can cache an image, in seconds. Omit for the dialect's default.")]
    public int? TtlSeconds { get; init; }

    [Description("Whether this dialect accepts unsigned URLs even if the tenant's other URLs must be signed.")]
    public bool? AllowUnsigned { get; init; }

    [Description("Whether nextjs returns SVG sources, sanitized, instead of rejecting them.")]
    public bool? AllowSvg { get; init; }

    [Description("Whether thumbor applies the EXIF orientation, which other dialects always do. Default: true.")]
    public bool? RespectOrientation { get; init; }

    [Description("Whether thumbor ignores smart and crops by the alignment, as it does without detectors.")]
    public bool? IgnoreSmart { get; init; }

    [Description("Whether thumbor's filters blur, contrast, fill and saturation work as in imagor.")]
    public bool? ImagorFilters { get; init; }

    public static DialectForm From(DialectSettings settings) => new()
    {
        Name = settings.Name,
        PathPrefix = settings.PathPrefix,
        Host = settings.Host,
        BaseUrl = settings.BaseUrl,
        Sources = settings.Sources,
        Sizes = settings.Sizes,
        MaxWidth = settings.MaxWidth > 0 ? settings.MaxWidth : null,
        MaxHeight = settings.MaxHeight > 0 ? settings.MaxHeight : null,
        Qualities = settings.Qualities,
        Options = settings.Options,
        IgnoreOptions = settings.IgnoreOptions,
        PlainSources = settings.PlainSources,
        AutoFormats = settings.AutoFormats,
        TtlSeconds = (int?)settings.Ttl?.TotalSeconds,
        AllowUnsigned = settings.AllowUnsigned,
        AllowSvg = settings.AllowSvg,
        RespectOrientation = settings.RespectOrientation,
        IgnoreSmart = settings.IgnoreSmart,
        ImagorFilters = settings.ImagorFilters,
    };

    public DialectSettings ToSettings() => new()
    {
        Name = Name,
        PathPrefix = PathPrefix,
        Host = Host,
        BaseUrl = BaseUrl,
        Sources = Sources ?? [],
        Sizes = Sizes ?? [],
        MaxWidth = MaxWidth.GetValueOrDefault(),
        MaxHeight = MaxHeight.GetValueOrDefault(),
        Qualities = Qualities ?? [],
        Options = Options ?? [],
        IgnoreOptions = IgnoreOptions ?? [],
        PlainSources = PlainSources == true,
        AutoFormats = AutoFormats ?? [],
        Ttl = TtlSeconds is { } seconds ? TimeSpan.FromSeconds(seconds) : null,
        AllowUnsigned = AllowUnsigned == true,
        AllowSvg = AllowSvg == true,
        RespectOrientation = RespectOrientation ?? true,
        IgnoreSmart = IgnoreSmart == true,
        ImagorFilters = ImagorFilters == true,
    };
}
