using Millrace.Urls.Signing;

namespace Millrace.Urls.Mounting;

/// <summary>
/// What the URLs of one owner's mount may do. A dialect only parses, and <see cref="Parse(string)"/> then enforces the
/// same rules for every dialect. Immutable.
/// </summary>
public sealed class MountPolicy
{
    private const string Ignorable = "a URL without this option, because Millrace cannot apply it as written. To serve "
        + "the image without it, list the option in the dialect's IgnoreOptions";

    private readonly UrlGrant _signed;
    private readonly UrlGrant _unsigned;

    /// <param name="rules">The owner's rules with the mount's settings applied.</param>
    /// <param name="signing">The owner's signing policy with the mount's settings applied.</param>
    /// <param name="isOpen">Whether the server has no API keys, so that its originals are not private.</param>
    public MountPolicy(DialectMount mount, ImageUrlRules rules, SigningPolicy signing, bool isOpen = false)
    {
        (Mount, Rules, Signing) = (mount, rules, signing);
        var boundary = MountBoundary.ToList(MountBoundary.GetPrefixes(mount, rules.BaseUrl));
        Restriction = mount.IsUnsigned || mount.Settings.Sources.Count > 0 ? boundary : null;
        _signed = new()
        {
            IsSigned = true,
            Sources = Restriction,
            AllowsOriginals = true,
            AllowsRaw = true,
            AllowsMetadata = true,
            AllowsInfoLocation = true,
        };
        _unsigned = new()
        {
            Sources = boundary,
            AllowsOriginals = boundary is not null || isOpen,
            AllowsRaw = NamesOption("raw"),
            AllowsMetadata = NamesOption("strip_metadata") || NamesOption("sm") || NamesOption("metadata"),
            AllowsInfoLocation = NamesOption("info"),
        };
    }

    /// <summary>The policy for a request that is not an image URL. It accepts no signature.</summary>
    public static MountPolicy Closed { get; } =
        new(DialectMount.Default, ImageUrlRules.Default, new([], UrlSignature.BytesMax));

    public DialectMount Mount { get; }

    public ImageUrlRules Rules { get; }

    public SigningPolicy Signing { get; }

    /// <summary>The list that every source and every redirect must match, or null if the mount has none.</summary>
    public SourceAllowList? Restriction { get; }

    public UrlGrant GetGrant(ParsedUrl url) => url.IsSigned ? _signed : _unsigned;

    /// <summary>Parses a URL, and returns either what it is permitted to request or the reason to reject it.</summary>
    /// <param name="target">The request target without the mount's path prefix.</param>
    public UrlParseResult Parse(string target) => Parse(target, Rules);

    /// <inheritdoc cref="Parse(string)"/>
    /// <param name="rules"><see cref="Rules"/> with the defaults that the request's headers add.</param>
    public UrlParseResult Parse(string target, ImageUrlRules rules)
    {
        var result = Mount.Dialect.Parse(target, Signing, rules);
        if (result is not ParsedUrl parsed) return result;
        var grant = GetGrant(parsed);
        if (Mount.Settings.PlainSources && PlainSourceCheck.Check(parsed) is { } error) return new InvalidUrl(error);
        if (grant.CheckSources(parsed) is { } rejected) return rejected;
        if (parsed is not ParsedImageUrl image) return parsed;
        if (CheckEdits(image.Url) is { } unapplied) return new InvalidUrl(unapplied);
        var url = grant.LimitOutput(RequireEdits(image.Url));
        return Mount.Restrict(image with { Url = url }, rules);
    }

    private bool NamesOption(string name) => Rules.MountOptions?.Names(name) == true
        || (Mount.Dialect == UrlDialects.Default && Rules.AllowedOptions.Contains(name));

    private ImageUrlError? CheckEdits(ImageUrl url)
    {
        if (url.IsRaw && url.EditsContent())
            return new("raw", "1", "no watermark, overlay, blur, crop or rotation, which raw would skip");
        foreach (var ignored in url.IgnoredOptions)
        {
            if (Mount.Dialect.FindContentOption(ignored) is { } name && !Rules.IgnoredOptions.Contains(name))
                return ImageUrlError.Create(name, ignored, Ignorable);
        }
        return null;
    }

    // Removes every rule by which a source would be returned without a conversion.
    private static ImageUrl RequireEdits(ImageUrl url)
    {
        if (!url.EditsContent()) return url;
        var formats = url.SourceFormats is { } own
            ? own with { KeepsSvg = false, Unprocessed = [], UnprocessedIfAnimated = [] }
            : null;
        return url with { SkipFormats = [], SourceFormats = formats };
    }
}
