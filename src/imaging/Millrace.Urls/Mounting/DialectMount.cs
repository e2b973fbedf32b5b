using System.Globalization;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Signing;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Mounting;

/// <summary>A dialect at a host name and a path prefix, with the sizes and qualities it allows. Immutable.</summary>
public sealed class DialectMount
{
    private readonly IReadOnlyList<string> _sizeNames;
    private readonly SizePattern[] _sizes;
    private readonly IReadOnlyList<int> _qualities;
    private readonly UrlSigningPair[]? _ownPairs;

    private DialectMount(DialectSettings settings, IUrlDialect dialect)
    {
        (Settings, Dialect) = (settings, dialect);
        _sizeNames = settings.Sizes.Count > 0 ? settings.Sizes : dialect.DefaultSizes;
        _sizes = [.. _sizeNames.Select(text => SizePattern.Parse(text)!.Value)];
        _qualities = settings.Qualities.Count > 0 ? settings.Qualities : dialect.DefaultQualities;
        _ownPairs = settings.Key is { Length: > 0 } key ? [CreatePair(dialect.DecodeKey(key)!)] : null;
    }

    /// <summary>The default dialect at the root, without restrictions.</summary>
    public static DialectMount Default { get; } = new(new() { Name = UrlDialects.Default.Name }, UrlDialects.Default);

    public DialectSettings Settings { get; }

    public IUrlDialect Dialect { get; }

    public string PathPrefix => Settings.PathPrefix ?? "";

    /// <summary>Whether the dialect or the mount accepts URLs without a signature.</summary>
    public bool IsUnsigned => !Dialect.HasSignatures || Settings.AllowUnsigned;

    public bool RestrictsSizes => ListsSizes || Settings is { MaxWidth: > 0, MaxHeight: > 0 };

    private bool ListsSizes => _sizes.Length > 0;

    /// <summary>
    /// Creates the mounts in the order in which requests are matched: by host name, by the longest prefix, and by the
    /// dialect's own path. Invalid settings, such as a dialect from a newer release, are left out.
    /// </summary>
    /// <returns>Only <see cref="Default"/> if there are no settings.</returns>
    public static IReadOnlyList<DialectMount> CreateAll(IReadOnlyList<DialectSettings> settings) =>
        settings.Count == 0 ? [Default] :
        [
            .. settings.Where(each => DialectSettingsCheck.Check(each) is null)
                .Select(each => new DialectMount(each, UrlDialects.Find(each.Name)!))
                .OrderBy(mount => string.IsNullOrEmpty(mount.Settings.Host))
                .ThenByDescending(mount => mount.PathPrefix.Length)
                .ThenByDescending(mount => mount.Dialect.FixedPath.Length),
        ];

    /// <summary>Returns the names of the settings that an unsigned mount should have but that this one lacks.</summary>
    /// <param name="isTenants">Whether a tenant owns the mount, so that the settings give it no base URL.</param>
    public IEnumerable<string> GetMissingRestrictions(bool isTenants)
    {
        if (isTenants && Settings is { Sources: [], BaseUrl: null or "" }) yield return nameof(Settings.Sources);
        if (!RestrictsSizes) yield return nameof(Settings.Sizes);
        if (Settings.Options.Count == 0 && Dialect is not NextJs.NextJsDialect) yield return nameof(Settings.Options);
        if (!Settings.PlainSources) yield return nameof(Settings.PlainSources);
    }

    /// <summary>Creates a pair without a salt from the result of <see cref="IUrlDialect.DecodeKey"/>.</summary>
    public static UrlSigningPair CreatePair(byte[] key) => new("key", Convert.ToHexStringLower(key), Salt: "");

    /// <summary>Returns this mount without its own key, so that the owner's pairs apply.</summary>
    public DialectMount WithoutKey() => new(Settings with { Key = null }, Dialect);

    /// <summary>Returns whether a request belongs to this mount.</summary>
    /// <param name="host">The lowercase host name, without a port.</param>
    /// <param name="target">The raw request target, without the server's path prefix and the tenant prefix.</param>
    public bool Matches(string host, string target) =>
        (string.IsNullOrEmpty(Settings.Host) || Settings.Host == host)
        && target.StartsWith(PathPrefix, StringComparison.Ordinal)
        && target.AsSpan(PathPrefix.Length) is ['/', ..] rest && rest.StartsWith(Dialect.FixedPath);

    /// <summary>Returns the owner's rules with this mount's base URL, options and formats.</summary>
    public ImageUrlRules Apply(ImageUrlRules rules) => rules with
    {
        BaseUrl = Settings.BaseUrl is { Length: > 0 } url ? (url.EndsWith('/') ? url : url + "/") : rules.BaseUrl,
        MountPrefix = PathPrefix,
        MountOptions = Settings.Options.Count == 0 ? null : new(Settings.Options),
        IgnoredOptions = Settings.IgnoreOptions,
        AllowsSvg = Settings.AllowSvg,
        RespectsOrientation = Settings.RespectOrientation,
        IgnoresSmart = Settings.IgnoreSmart,
        FollowsImagor = Settings.ImagorFilters,
        MaxSize = new(Settings.MaxWidth, Settings.MaxHeight),
        AutoFormats = Settings.AutoFormats.Count == 0
            ? rules.AutoFormats
            : [.. Settings.AutoFormats.Select(name => ImageFormats.Parse(name)!.Value)],
    };

    /// <summary>Returns the owner's signing policy with this mount's key and its rule for unsigned URLs.</summary>
    public SigningPolicy Apply(SigningPolicy signing) => signing with
    {
        Pairs = _ownPairs ?? signing.Pairs,
        SignatureLength = Settings.SignatureLength,
        // A mount with its own key requires signatures even if the rest of the server does not.
        AllowsUnsigned = Settings.AllowUnsigned || (_ownPairs is null && signing.AllowsUnsigned),
        AllowsUnsignedFiles = Settings.AllowUnsignedFiles,
    };

    /// <summary>Checks the size and the quality of a URL, and adds the limit on the size of its result.</summary>
    internal UrlParseResult Restrict(ParsedImageUrl parsed, ImageUrlRules rules)
    {
        if ((CheckSize(parsed) ?? CheckQuality(parsed)) is { } error) return new InvalidUrl(error);
        if (rules.KeepsHdr && Dialect is not Imgproxy.ImgproxyDialect) parsed = KeepHdr(parsed);
        if (rules.KeepsDamagedJpeg) parsed = parsed with { Url = parsed.Url with { KeepsDamagedJpeg = true } };
        return ListsSizes ? parsed with { Url = parsed.Url with { Bound = GetBound(GetSize(parsed)) } } : parsed;
    }

    // Only imgproxy URLs have an option for this, so that dialect applies the rule itself.
    private static ParsedImageUrl KeepHdr(ParsedImageUrl parsed) => parsed with
    {
        Url = parsed.Url with
        {
            Transform = CanonicalTransform.Normalize(parsed.Url.Transform with { KeepsHdr = true }),
        },
    };

    // A URL that matches a wildcard could have requested the larger size directly.
    private SizeBound? GetBound(RequestedSize size) =>
        Array.Exists(_sizes, pattern => pattern.HasWildcard && pattern.Matches(size)) ? null : new(size);

    private static RequestedSize GetSize(ParsedImageUrl parsed)
    {
        var transform = GetSizingTransform(parsed.Url);
        return parsed.Size ?? new(Multiply(transform.Width, transform), Multiply(transform.Height, transform));
    }

    private static Transform GetSizingTransform(ImageUrl url) => MayReturnSource(url) ? Transform.None : url.Transform;

    private ImageUrlError? CheckSize(ParsedImageUrl parsed)
    {
        if (!ListsSizes) return null;
        var (transform, size) = (GetSizingTransform(parsed.Url), GetSize(parsed));
        if (!Array.Exists(_sizes, pattern => pattern.Matches(size)))
            return new("size", SizePattern.Format(size), "one of these sizes: " + string.Join(", ", _sizeNames));
        return transform.Padding != default || (parsed.Size is null && IsScaledFurther(transform))
            ? new("size", SizePattern.Format(size), "this size without zoom, padding or minimum dimensions")
            : null;
    }

    // An SVG has no pixel size that the list could protect.
    private static bool MayReturnSource(ImageUrl url) =>
        url.IsRaw || url.SkipFormats.Any(format => format != ImageFormat.Svg)
        || url.Layout is Cloudflare.CloudflareLayout { OnlyEnlarges: true };

    private static int Multiply(int? side, Transform transform) =>
        (int)Math.Round((side ?? 0) * transform.Density, MidpointRounding.AwayFromZero);

    // These options would turn an allowed size into any other.
    private static bool IsScaledFurther(Transform transform) => transform
        is { Zoom: not null } or { MinWidth: not null } or { MinHeight: not null }
        or { Width: null, Height: null, Density: not 1 };

    private ImageUrlError? CheckQuality(ParsedImageUrl parsed)
    {
        if (_qualities.Count == 0) return null;
        IEnumerable<int> requested = (parsed.Quality ?? parsed.Url.Transform.Quality) is { } only
            ? [only]
            : parsed.Url.Qualities.Values;
        return requested.Except(_qualities).ToList() is [var rejected, ..]
            ? new("quality", rejected.ToString(CultureInfo.InvariantCulture),
                "one of these qualities: " + string.Join(", ", _qualities))
            : null;
    }
}
