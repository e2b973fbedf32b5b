using System.Text.Json.Serialization;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// A parsed image URL. Parsing does not verify the signature (see <see cref="UrlSignature"/>), the expiration time, or
/// whether the source is allowed.
/// </summary>
public sealed record ImageUrl
{
    // Shared empty collections keep the allocations for parsing a URL at about 1,000 bytes.
    internal static readonly IReadOnlyDictionary<ImageFormat, int> NoQualities = new Dictionary<ImageFormat, int>();
    internal static readonly IReadOnlyList<string> NoTags = [];
    internal static readonly IReadOnlyList<ImageFormat> NoFormats = [];

    /// <summary>
    /// The decoded source URL, such as <c>https://…</c>, <c>local:///…</c> or <c>s3://bucket/key</c>, with replacements
    /// and the base URL applied. The value has a scheme and no control characters, but is not otherwise validated.
    /// </summary>
    public required string Source { get; init; }

    /// <summary>Whether the URL encrypts its source, which must then not be logged.</summary>
    [JsonIgnore] public bool IsSourceEncrypted { get; init; }

    /// <summary>
    /// The canonical transform. Its format is <see cref="OutputFormat.Auto"/> if the format is negotiated through the
    /// Accept header. Call <see cref="GetTransformFor"/> to get the final transform.
    /// </summary>
    public required Transform Transform { get; init; }

    /// <summary>
    /// The geometry that depends on the source's dimensions, or null if there is none. <see cref="ResolveTransform"/>
    /// applies it to <see cref="Transform"/>, which still contains the requested size.
    /// </summary>
    public ISourceLayout? Layout { get; init; }

    /// <summary>Whether the URL or a preset names a gravity, even the center, or a crop rectangle.</summary>
    [JsonIgnore] public bool NamesPosition { get; init; }

    /// <summary>The source's focal point, or null if it has none or <see cref="WithFocalPoint"/> ignored it.</summary>
    public FocalPoint? FocalPoint { get; init; }

    /// <summary>The mount's limit on the size of the result, or null if it has none.</summary>
    public SizeBound? Bound { get; init; }

    /// <summary>The cache lifetime that the URL sets for browsers and CDNs, or null to use the settings.</summary>
    [JsonIgnore] public TimeSpan? MaxAge { get; init; }

    /// <summary>The output format set by the URL or its presets, or null to use the source format.</summary>
    public ImageFormat? Format { get; init; }

    /// <summary>
    /// The formats that the Accept header can select, in order of preference. If empty, the response does not depend on
    /// the Accept header.
    /// </summary>
    public IReadOnlyList<ImageFormat> Negotiable { get; init; } = [];

    /// <summary>The formats to use if none is specified or negotiated, or null for the source format.</summary>
    public IReadOnlyList<ImageFormat>? PreferredFormats { get; init; }

    /// <summary>The per-format qualities set by the URL or its presets.</summary>
    public IReadOnlyDictionary<ImageFormat, int> Qualities { get; init; } = NoQualities;

    /// <summary>The download file name without its extension, or null to use the source file name.</summary>
    public string? FileName { get; init; }

    /// <summary>Whether browsers should download the image instead of displaying it.</summary>
    public bool IsAttachment { get; init; }

    /// <summary>Whether only the client may cache the response, and no CDN or proxy.</summary>
    [JsonIgnore] public bool IsPrivate { get; init; }

    /// <summary>The time after which the URL returns 404, or null if the URL does not expire.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Whether the source file is returned unprocessed, even if it is not an image.</summary>
    public bool IsRaw { get; init; }

    /// <summary>Whether the request neither reads from nor writes to the result cache.</summary>
    public bool BypassesCache { get; init; }

    /// <summary>The tags that can be used to purge the result from the cache.</summary>
    public IReadOnlyList<string> CacheTags { get; init; } = [];

    /// <summary>The source formats that are returned unprocessed if the output format is the same.</summary>
    public IReadOnlyList<ImageFormat> SkipFormats { get; init; } = [];

    /// <summary>The dialect's rules for certain source formats, or null if it has none.</summary>
    public SourceFormatRules? SourceFormats { get; init; }

    /// <summary>The source URL of the fallback image, or null if the URL does not specify one.</summary>
    public string? FallbackSource { get; init; }

    /// <summary>The source URL of each image watermark, or null to use the server's watermark.</summary>
    public IReadOnlyList<string>? WatermarkSources { get; init; }

    /// <summary>Where to redirect the client if the source cannot be converted, or null to send the error.</summary>
    public string? ErrorRedirect { get; init; }

    /// <summary>The expected checksum of the source file, or null to skip the check.</summary>
    public SourceHash? Hash { get; init; }

    /// <summary>The limits that the URL sets for the source image.</summary>
    public SourceLimits Limits { get; init; }

    /// <summary>The format-specific encoder options, which <see cref="GetTransformFor"/> applies.</summary>
    public FormatChoices Choices { get; init; }

    /// <summary>
    /// Whether to return the smallest result among several formats. <see cref="ResolveTransform"/> selects the formats.
    /// </summary>
    public bool IsBest { get; init; }

    /// <summary>
    /// Whether a still image that gets no negotiated format becomes a JPEG, or a PNG if it has transparent pixels. This
    /// takes precedence over <see cref="Format"/>.
    /// </summary>
    public bool PrefersJpeg { get; init; }

    /// <summary>Whether the readable part of a damaged JPEG is served. No cache may keep such a result.</summary>
    public bool KeepsDamagedJpeg { get; init; }

    /// <summary>The value of the <c>cachebuster</c> option, or null. Each value has its own cache entry.</summary>
    public string? CacheBuster { get; init; }

    /// <summary>Whether a preset or a default option has set <see cref="CacheBuster"/>.</summary>
    [JsonIgnore] public bool IsCacheBusterPreset { get; init; }

    /// <summary>Whether the URL itself has a version, so that its owner changes it together with the source.</summary>
    [JsonIgnore]
    public bool HasVersion =>
        SourceStamp is { Length: > 0 } || (CacheBuster is { Length: > 0 } && !IsCacheBusterPreset);

    /// <summary>
    /// An unsigned cache buster, or null. A new value revalidates the source, but cannot force a conversion.
    /// </summary>
    public string? SourceStamp { get; init; }

    /// <summary>
    /// Whether presets or default options were applied, so that a change of settings can change the result.
    /// </summary>
    public bool DependsOnSettings { get; init; }

    /// <summary>The options that have no effect and are accepted only for compatibility, as written.</summary>
    [JsonIgnore] public IReadOnlyList<string> IgnoredOptions { get; init; } = [];

    /// <summary>The codes that the URL adds to the response's warning header. They are safe to send.</summary>
    [JsonIgnore] public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>Adds the source's focal point, unless it cannot change the result.</summary>
    public ImageUrl WithFocalPoint(FocalPoint point)
    {
        var mayCrop = Layout is not null || Imaging.Transforms.FocalPoint.CanAffect(Transform);
        return mayCrop && !NamesPosition ? this with { FocalPoint = point } : this;
    }

    /// <summary>
    /// Returns the final transform for a source image. The transform has either the format from
    /// <see cref="ChooseFormat"/> or, for <c>format:best</c>, the list of candidate formats.
    /// </summary>
    /// <param name="accept">The Accept header, or null. Malformed entries are ignored.</param>
    /// <param name="source">The probed header of the source image.</param>
    public Transform ResolveTransform(string? accept, ImageHeader source)
    {
        if (IsSkippedSvg(source)) return CanonicalTransform.SanitizedSvg;
        var resolved = Layout is null && FocalPoint is null ? this : this with { Transform = ResolveGeometry(source) };
        var transform = resolved.PreferJpeg(accept, source) ?? resolved.ResolveFormat(accept, source);
        if (KeepsDamagedJpeg && source.Format == ImageFormat.Jpeg) transform = transform with { KeepsDamaged = true };
        transform = Bound?.Apply(transform, source) ?? transform;
        return MayKeepFormat(transform, source.Format)
            ? UnchangedSource.Allow(transform, source, Choices.AllowsBaselineSource)
            : transform;
    }

    /// <summary>Returns an error if the result for a source would exceed <see cref="Bound"/>.</summary>
    public ImageUrlError? CheckResultSize(ImageHeader source) =>
        IsSkippedSvg(source) ? null : Bound?.Check(Layout?.Resolve(Transform, source) ?? Transform, source);

    private Transform ResolveGeometry(ImageHeader source)
    {
        var transform = Layout?.Resolve(Transform, source) ?? Transform;
        if (FocalPoint is not { } point) return transform;

        // The URL names no rectangle, so any offsets are those that the layout has calculated to center its crop.
        if (transform.Crop is { } crop) transform = transform with { Crop = crop with { X = null, Y = null } };
        return point.ApplyTo(transform, source);
    }

    private Transform ResolveFormat(string? accept, ImageHeader source)
    {
        var keepsHdr = Transform.KeepsHdr && source.Hdr != HdrKind.None;
        if (!IsBest || keepsHdr || FormatNegotiation.IsAnimated(Transform, source))
            return GetTransformFor(ChooseFormat(accept, source));
        var others = GetAccepted(accept).Where(format => format.Info().IsCandidate)
            .Append(ImageFormat.Png).Aggregate(default(FormatSet), (set, format) => set.With(format));
        return GetTransformFor(ImageFormat.Jpeg) with { OrFormats = others.Without(ImageFormat.Jpeg) };
    }

    private Transform? PreferJpeg(string? accept, ImageHeader source)
    {
        if (!PrefersJpeg) return null;
        var candidates = GetAccepted(accept).Append(ImageFormat.Jpeg);
        if (FormatNegotiation.FindFirst(candidates, Transform, source) != ImageFormat.Jpeg) return null;
        if (FormatPreference.AddsTransparency(Transform) && ChooseFormat(accept, source).SupportsAlpha())
            return GetTransformFor(ImageFormat.Png);
        var jpeg = GetTransformFor(ImageFormat.Jpeg);
        if (source.IsOpaque || Transform.Background is { Alpha: byte.MaxValue }) return jpeg;
        // Only the kernel can tell whether an alpha channel is used.
        return jpeg with { OrFormats = default(FormatSet).With(ImageFormat.Png), Palette = Transform.Palette };
    }

    // A server that prefers other formats never sends the source's format.
    private bool MayKeepFormat(Transform resolved, ImageFormat source) =>
        Format is null && (Negotiable.Count > 0 || IsBest || resolved.Format == source)
        && PreferredFormats?.Contains(source) != false;

    private IEnumerable<ImageFormat> GetAccepted(string? accept) =>
        Negotiable.Count == 0 ? Negotiable : Negotiable.Where(AcceptHeader.Parse(accept).Lists);

    /// <summary>
    /// Selects the output format. The first of these applies: a skipped source format, a negotiable format that the
    /// client accepts, the format in the URL, a preferred format, the source format. If the format is negotiated, the
    /// source format is kept only if the client can display it.
    /// </summary>
    /// <param name="accept">The Accept header, or null. Malformed entries are ignored.</param>
    public ImageFormat ChooseFormat(string? accept, ImageHeader source)
    {
        if (IsSkipped(source.Format)) return source.Format;
        if ((FormatNegotiation.FindFirst(GetAccepted(accept), Transform, source) ?? Format) is { } format)
            return format;
        if (SourceFormats?.ConvertedToJpeg.Contains(source.Format) == true) return ImageFormat.Jpeg;
        if (PreferredFormats is not null) return FormatPreference.Choose(PreferredFormats, Transform, source);
        return Negotiable.Count == 0
            ? FormatNegotiation.GetDefault(Transform, source)
            : FormatNegotiation.KeepIfDisplayable(AcceptHeader.Parse(accept), Transform, source);
    }

    /// <summary>
    /// Returns the transform for an output format, with the quality and encoder options for that format.
    /// </summary>
    public Transform GetTransformFor(ImageFormat format)
    {
        var quality = Transform.Quality ?? (Qualities.TryGetValue(format, out var named) ? named : null);
        var encoded = Transform with { Quality = quality, Effort = Transform.Effort ?? Choices.GetEffort(format) };
        return CanonicalTransform.WithFormat(Choices.Apply(encoded, format), format);
    }

    /// <summary>Returns the transform, with the format-specific options if the output format is fixed.</summary>
    internal Transform GetKnownTransform() =>
        Negotiable.Count == 0 && Format is { } format ? GetTransformFor(format) : Transform;

    /// <summary>Returns the format for <see cref="Transform"/>.</summary>
    internal static OutputFormat ToOutputFormat(ImageFormat? named, bool isNegotiable) =>
        isNegotiable ? OutputFormat.Auto : OutputFormat.FromImageFormat(named);

    // As in imgproxy, skipping takes precedence over format negotiation.
    private bool IsSkippedSvg(ImageHeader source) =>
        source.Format == ImageFormat.Svg
        && (SourceFormats?.KeepsSvg == true || (Format is null && !IsBest && SkipFormats.Contains(ImageFormat.Svg)));

    private bool IsSkipped(ImageFormat source) =>
        SkipFormats.Contains(source) && (Format ?? source.ToOutputFormat()) == source;
}
