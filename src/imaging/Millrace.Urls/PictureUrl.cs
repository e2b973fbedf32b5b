using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls;

/// <summary>
/// What a picture's URL asks for. Its signature is not checked yet (<see cref="UrlSignature"/>), nor whether its time
/// is over, nor whether its source may be fetched.
/// </summary>
public sealed record PictureUrl
{
    // One for all: each URL is read in a thousand bytes.
    internal static readonly IReadOnlyDictionary<ImageFormat, int> NoQualities = new Dictionary<ImageFormat, int>();
    internal static readonly IReadOnlyList<string> NoTags = [];
    internal static readonly IReadOnlyList<ImageFormat> NoFormats = [];

    /// <summary>
    /// Where the image is: <c>https://…</c>, <c>local:///…</c>, <c>s3://bucket/key</c> or another scheme, decoded, with
    /// replacements and base URL applied. No control characters; nothing else is checked.
    /// </summary>
    public required string Source { get; init; }

    /// <summary>
    /// What is done with it, in normal form. Its format is <see cref="OutputFormat.Auto"/> where the Accept header may
    /// choose; <see cref="For"/> makes it whole.
    /// </summary>
    public required Transform Transform { get; init; }

    /// <summary>The format that the URL or its presets name; null: that of the source.</summary>
    public ImageFormat? Format { get; init; }

    /// <summary>
    /// Formats that the Accept header may choose instead, the best first; empty: it has no say, and answers do not
    /// vary.
    /// </summary>
    public IReadOnlyList<ImageFormat> Negotiable { get; init; } = [];

    /// <summary>Quality by format, where the URL or its presets name any; else empty.</summary>
    public IReadOnlyDictionary<ImageFormat, int> Qualities { get; init; } = NoQualities;

    /// <summary>Name that the picture is saved under, without extension; null: that of the source.</summary>
    public string? FileName { get; init; }

    /// <summary>Whether a browser is to save it instead of showing it.</summary>
    public bool IsAttachment { get; init; }

    /// <summary>From when on the URL counts as not found; null: never.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>Whether the source is answered as it is, whatever it is.</summary>
    public bool IsRaw { get; init; }

    /// <summary>Whether the result cache is neither read nor written.</summary>
    public bool BypassesCache { get; init; }

    /// <summary>Names under which the result can be purged.</summary>
    public IReadOnlyList<string> CacheTags { get; init; } = [];

    /// <summary>
    /// Sources of these formats are answered as they are, where the result would have the same format.
    /// </summary>
    public IReadOnlyList<ImageFormat> SkipFormats { get; init; } = [];

    /// <summary>Source of the picture that is shown where this one cannot be; null: none is named.</summary>
    public string? FallbackSource { get; init; }

    /// <summary>Source of the picture that is the watermark; null: the server's own.</summary>
    public string? WatermarkSource { get; init; }

    /// <summary>The hash that the source must have; null: any.</summary>
    public SourceHash? Hash { get; init; }

    /// <summary>What the source may be.</summary>
    public SourceLimits Limits { get; init; }

    /// <summary>What is asked of single encoders; <see cref="For"/> applies it.</summary>
    public FormatChoices Choices { get; init; }

    /// <summary>Whether the smallest of several formats is taken: <see cref="Settle"/> says of which.</summary>
    public bool IsBest { get; init; }

    /// <summary>
    /// What decides beside the transform whether there is a picture, or which; empty: nothing. Equal for equal.
    /// </summary>
    public string Terms => Choices == default && Hash is null && Limits == default && !IsBest
        ? ""
        : $"&{Choices}&{Hash}&{Limits}&{IsBest}";

    /// <summary>
    /// The transform for a source: with the format of <see cref="ChooseFormat"/>, or with those of which the smallest
    /// is taken.
    /// </summary>
    /// <param name="accept">The Accept header; null or malformed parts are ignored.</param>
    /// <param name="source">What the source claims to be.</param>
    public Transform Settle(string? accept, ImageHeader source)
    {
        var isAnimated = source.Frames > 1 && source.Format.HoldsAnimation() && Transform.FramesMax is null or > 1;
        if (!IsBest || isAnimated) return For(ChooseFormat(accept, source.Format, isAnimated));
        var others = FormatSet.Png;
        if (Names(ImageFormat.Webp)) others |= FormatSet.Webp;
        if (Names(ImageFormat.Avif)) others |= FormatSet.Avif;
        return For(ImageFormat.Jpeg) with { OrFormats = others };

        bool Names(ImageFormat format) => Negotiable.Contains(format) && AcceptNegotiation.Names(accept, format);
    }

    /// <summary>
    /// The format of the result: the first negotiable one that the client names, else the URL's, else the source's.
    /// </summary>
    /// <param name="accept">The Accept header; null or malformed parts are ignored.</param>
    /// <param name="source">Format of the source.</param>
    /// <param name="isAnimated">Whether the source has more than one frame, which not all formats hold.</param>
    public ImageFormat ChooseFormat(string? accept, ImageFormat source, bool isAnimated)
    {
        foreach (var format in Negotiable)
        {
            if ((!isAnimated || format.HoldsAnimation()) && AcceptNegotiation.Names(accept, format)) return format;
        }
        return Format ?? source.AsWritten();
    }

    /// <summary>The transform once the result's format is known: that format, and the quality asked for it.</summary>
    public Transform For(ImageFormat format)
    {
        var quality = Transform.Quality ?? (Qualities.TryGetValue(format, out var named) ? named : null);
        return CanonicalTransform.For(Choices.Apply(Transform with { Quality = quality }, format), format);
    }
}
