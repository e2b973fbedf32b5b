using Millrace.Imaging.Formats;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses imgproxy-compatible image URLs of the form <c>/signature/option:argument/…/source</c>. Invalid input never
/// throws; the result identifies the first invalid part and its allowed values. Time and memory use are bounded by the
/// limits on URL length and preset expansion.
/// </summary>
public static class PictureUrlReader
{
    /// <summary>
    /// The maximum length of a request target, in characters. Matches the usual request line limit of HTTP servers.
    /// </summary>
    public const int LengthMax = 8_192;

    // File names such as photo@2x.jpg are common, and the '@' is then mistaken for a format separator.
    private const string NameHint = ", and encode any '@' in the source URL as %40";

    // The formats for format=auto in a preset. WebP is preferred because it encodes faster.
    private static readonly ImageFormat[] Negotiated = [ImageFormat.Webp, ImageFormat.Avif];

    /// <summary>Parses a raw request target that has not been percent-decoded.</summary>
    /// <param name="rawTarget">The request target, starting with a slash. The query string is ignored.</param>
    /// <param name="rules">The URL rules of the server, or of the tenant that owns the URL.</param>
    public static PictureUrlReading Read(string rawTarget, PictureUrlRules rules)
    {
        if (rawTarget.Length > LengthMax) return Refused("path", rawTarget, $"at most {LengthMax} characters");
        return SignedPath.Read(rawTarget, rules.PathPrefix) is { } path
            ? Read(path, rules)
            : Refused("path", rawTarget, $"{rules.PathPrefix}/SIGNATURE/OPTIONS/SOURCE");
    }

    /// <summary>
    /// Parses a path without verifying its signature. Paths longer than <see cref="LengthMax"/> are rejected.
    /// </summary>
    public static PictureUrlReading Read(SignedPath path, PictureUrlRules rules)
    {
        if (path.Path.Length > LengthMax) return Refused("path", path.Path, $"at most {LengthMax} characters");
        var draft = new PictureDraft();
        draft.Mark.OpacityMax = rules.WatermarkOpacity;
        var rest = path.Path.AsSpan(1);
        if (new OptionReader(rules, PictureOptions.Catalogue).Read(ref rest, ref draft) is { } wrongOption)
            return new(null, wrongOption);
        if (SourceReader.Read(rest, rules, out var source, out var format) is { } wrongSource)
            return new(null, wrongSource);
        if (!TakeFormat(format, ref draft))
            return Refused("format", format, PictureOptions.Find("format")!.Arguments + NameHint);
        return new(Made(source, in draft, Negotiable(in draft, rules)), null);
    }

    // A raw source is returned unprocessed, so the format suffix is ignored.
    private static bool TakeFormat(ReadOnlySpan<char> name, ref PictureDraft draft)
    {
        if (name.IsEmpty || draft.IsRaw) return true;
        return PictureOptions.Format(ref draft, name);
    }

    private static IReadOnlyList<ImageFormat> Negotiable(in PictureDraft draft, PictureUrlRules rules)
    {
        if (draft.Format is not null) return rules.EnforcedFormats;
        return draft.IsNegotiated && rules.AutoFormats.Count == 0 ? Negotiated : rules.AutoFormats;
    }

    private static PictureUrl Made(
        string source, in PictureDraft draft, IReadOnlyList<ImageFormat> negotiable) => new()
        {
            Source = source,
            Transform = PictureTransform.Make(in draft, isNegotiable: negotiable.Count > 0),
            Format = draft.Format,
            Negotiable = negotiable,
            Qualities = draft.Qualities ?? PictureUrl.NoQualities,
            FileName = draft.FileName,
            IsAttachment = draft.IsAttachment,
            ExpiresAt = draft.ExpiresAt,
            IsRaw = draft.IsRaw,
            BypassesCache = draft.BypassesCache,
            CacheTags = draft.CacheTags ?? PictureUrl.NoTags,
            SkipFormats = draft.SkipFormats ?? PictureUrl.NoFormats,
            FallbackSource = draft.FallbackSource,
            WatermarkSource = draft.Mark.Url,
            Hash = draft.Hash,
            Limits = new(draft.SourceBytesMax, (long)draft.PixelsMax, (long)draft.FramePixelsMax),
            Choices = draft.Choices,
            IsBest = draft.IsBest,
        };

    private static PictureUrlReading Refused(
        ReadOnlySpan<char> option, ReadOnlySpan<char> value, string allowed) =>
        new(null, PictureUrlRefusal.Of(option, value, allowed));
}
