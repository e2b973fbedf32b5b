using Millrace.Imaging.Formats;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Reads the URLs of pictures that imgproxy's builders make: <c>/signature/option:argument/…/source</c>. Never throws
/// for what a caller wrote: the first thing wrong is refused by name, with what is allowed. Time and memory grow with
/// the length of the URL and of the presets that it names, which both have limits.
/// </summary>
public static class PictureUrlReader
{
    /// <summary>
    /// Longest request target that is read, in characters: what servers take as a request's first line.
    /// </summary>
    public const int LengthMax = 8_192;

    // photo@2x.jpg is a usual name.
    private const string NameHint = ", and write %40 for an '@' of the source's own name";

    // What format=auto means in a preset; WebP is the quicker one to make.
    private static readonly ImageFormat[] Negotiated = [ImageFormat.Webp, ImageFormat.Avif];

    /// <summary>Reads a request target as it was sent, not decoded.</summary>
    /// <param name="rawTarget">From the first slash on; a query is skipped.</param>
    /// <param name="rules">Those of the server, or of the tenant whose URL it is.</param>
    public static PictureUrlReading Read(string rawTarget, PictureUrlRules rules)
    {
        if (rawTarget.Length > LengthMax) return Refused("path", rawTarget, $"at most {LengthMax} characters");
        return SignedPath.Read(rawTarget, rules.PathPrefix) is { } path
            ? Read(path, rules)
            : Refused("path", rawTarget, $"{rules.PathPrefix}/SIGNATURE/OPTIONS/SOURCE");
    }

    /// <summary>Reads a path, of which the signature was checked or need not be.</summary>
    /// <param name="path">Longer ones than <see cref="LengthMax"/> are refused.</param>
    /// <param name="rules">As above.</param>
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

    // A raw source has no other format than its own.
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
