using Millrace.Imaging.Formats;
using Millrace.Primitives;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses imgproxy-compatible image URLs of the form <c>/signature/option:argument/…/source</c>. Invalid input never
/// throws; the result identifies the first invalid part and its allowed values. Time and memory use are bounded by the
/// limits on URL length and preset expansion.
/// </summary>
public static class ImageUrlReader
{
    /// <summary>
    /// The maximum length of a request target, in characters. Fits a fully percent-encoded source URL of 8 KiB.
    /// </summary>
    public const int LengthMax = 32_768;

    // File names such as photo@2x.jpg are common, and the '@' is then mistaken for a format separator.
    private const string NameHint = ", and encode any '@' in the source URL as %40";

    // The formats for f:auto and for format=auto in a preset. WebP is preferred because it encodes faster.
    private static readonly ImageFormat[] Negotiated = [ImageFormat.Webp, ImageFormat.Avif];

    /// <summary>Parses a raw request target that has not been percent-decoded.</summary>
    /// <param name="rawTarget">The request target, starting with a slash. The query string is ignored.</param>
    /// <param name="rules">The URL rules of the server, or of the tenant that owns the URL.</param>
    public static Result<ImageUrl, ImageUrlError> Read(string rawTarget, ImageUrlRules rules)
    {
        if (rawTarget.Length > LengthMax) return Reject("path", rawTarget, $"at most {LengthMax} characters");
        return SignedPath.Read(rawTarget, rules.PathPrefix) is { } path
            ? Read(path, rules)
            : Reject("path", rawTarget, $"{rules.PathPrefix}/SIGNATURE/OPTIONS/SOURCE");
    }

    /// <summary>
    /// Parses a path without verifying its signature. Paths longer than <see cref="LengthMax"/> are rejected.
    /// </summary>
    public static Result<ImageUrl, ImageUrlError> Read(SignedPath path, ImageUrlRules rules)
    {
        if (path.Path.Length > LengthMax) return Reject("path", path.Path, $"at most {LengthMax} characters");
        var draft = new UrlDraft();
        draft.Watermark.OpacityMax = rules.WatermarkOpacity;
        draft.Choices = rules.Choices;
        var rest = ReplaceSeparator(path.TrimSlashes().Path, rules.ArgumentSeparator).AsSpan(1);
        if (new OptionReader(rules, UrlOptionCatalogue.Catalogue).Read(ref rest, ref draft) is { } wrongOption)
            return wrongOption;
        if (SourceReader.Read(rest, rules, out var source, out var format) is { } wrongSource)
            return wrongSource;
        if (!TryApplyFormat(format, ref draft))
            return Reject("format", format, UrlOptionCatalogue.Find("format")!.Arguments + NameHint);
        if (draft.Format == ImageFormat.Svg && EditsContent(draft)) draft.Format = null;
        if (rules.PassesSvg) draft.SkipFormats = [.. draft.SkipFormats ?? [], ImageFormat.Svg];
        var url = Build(source, in draft, GetNegotiableFormats(in draft, rules), rules);
        if (Caption.CheckCount(in draft, url.Transform) is { } tooMany) return tooMany;
        return url with { IsSourceEncrypted = SourceReader.IsEncrypted(rest) };
    }

    /// <summary>Rewrites the options at the start of a path to use colons between their arguments.</summary>
    public static string ReplaceSeparator(string path, string separator)
    {
        if (separator == ":") return path;
        var segments = path.Split('/');
        for (var i = 1; i < segments.Length - 1 && segments[i].Contains(separator, StringComparison.Ordinal); i++)
            segments[i] = segments[i].Replace(separator, ":", StringComparison.Ordinal);
        return string.Join('/', segments);
    }

    // A raw source is returned unprocessed, so the format suffix is ignored.
    private static bool TryApplyFormat(ReadOnlySpan<char> name, ref UrlDraft draft)
    {
        if (name.IsEmpty || draft.IsRaw) return true;
        return UrlOptionCatalogue.ReadFormat(ref draft, name);
    }

    // A transform with SVG output loses all of its steps.
    private static bool EditsContent(UrlDraft draft) =>
        UrlTransformBuilder.Build(draft with { Format = null }, isNegotiable: false).EditsContent();

    private static IReadOnlyList<ImageFormat> GetNegotiableFormats(in UrlDraft draft, ImageUrlRules rules)
    {
        if (draft.Format == ImageFormat.Svg) return ImageUrl.NoFormats;
        if (draft.Format is not null) return rules.EnforcedFormats;
        return draft.IsNegotiated && rules.AutoFormats.Count == 0 ? Negotiated : rules.AutoFormats;
    }

    private static ImageUrl Build(
        string source, in UrlDraft draft, IReadOnlyList<ImageFormat> negotiable, ImageUrlRules rules) => new()
        {
            Source = source,
            Transform = UrlTransformBuilder.Build(in draft, isNegotiable: negotiable.Count > 0),
            NamesPosition = draft.NamesPosition || draft.Transform.CropGravity is not null,
            Format = draft.Format,
            Negotiable = negotiable,
            PreferredFormats = rules.PreferredFormats,
            Qualities = draft.Qualities ?? ImageUrl.NoQualities,
            FileName = draft.FileName,
            IsAttachment = draft.IsAttachment,
            IsPrivate = draft.IsPrivate,
            ExpiresAt = draft.ExpiresAt,
            IsRaw = draft.IsRaw,
            BypassesCache = draft.BypassesCache,
            CacheBuster = draft.CacheBuster,
            IsCacheBusterPreset = draft.IsCacheBusterPreset,
            DependsOnSettings = draft.DependsOnSettings && !rules.AreStable,
            CacheTags = draft.CacheTags ?? ImageUrl.NoTags,
            SkipFormats = draft.SkipFormats ?? ImageUrl.NoFormats,
            FallbackSource = draft.FallbackSource,
            WatermarkSources = draft.Watermark.Url is { } watermark ? [watermark] : null,
            Hash = draft.Hash,
            Limits = new(draft.SourceBytesMax, (long)draft.PixelsMax, (long)draft.FramePixelsMax),
            Choices = draft.Choices,
            IsBest = draft.IsBest,
            IgnoredOptions = draft.Ignored ?? ImageUrl.NoTags,
        };

    private static ImageUrlError Reject(ReadOnlySpan<char> option, ReadOnlySpan<char> value, string allowed) =>
        ImageUrlError.Create(option, value, allowed);
}
