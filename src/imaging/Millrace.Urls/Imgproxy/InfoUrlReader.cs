using System.Text;
using Millrace.Imaging.Formats.Video;
using Millrace.Imaging.Transforms;
using Millrace.Primitives;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses info URLs, which request image metadata. See <see cref="ImageUrlReader"/> for image URLs.
/// </summary>
public static class InfoUrlReader
{
    /// <summary>The path prefix that precedes the signature.</summary>
    public const string Prefix = "/info";

    private static readonly string QueryAllowed =
        "any of the options "
        + string.Join(", ", InfoOptions.All.Where(option => option.IsSupported).Select(option => option.Name));

    /// <summary>Parses the path of an info URL.</summary>
    /// <param name="path">The path after <see cref="Prefix"/>.</param>
    /// <param name="rules">
    /// The rules for resolving the source URL. Presets and the list of allowed options do not apply to info URLs.
    /// </param>
    public static Result<InfoUrl, ImageUrlError> Read(SignedPath path, ImageUrlRules rules)
    {
        if (path.Path.Length > ImageUrlReader.LengthMax)
            return ImageUrlError.Create("path", path.Path, $"at most {ImageUrlReader.LengthMax} characters");
        var draft = new UrlDraft();
        var rest = path.TrimSlashes().Path.AsSpan(1);
        if (new OptionReader(ImageUrlRules.Default, InfoOptions.Catalogue).Read(ref rest, ref draft) is { } option)
            return option;
        if (SourceReader.Read(rest, rules, out var source, out var format) is { } refusal) return refusal;
        if (!format.IsEmpty)
            return ImageUrlError.Create("format", format, "a source URL without an output format suffix");
        return Build(path, source, in draft) with { IsSourceEncrypted = SourceReader.IsEncrypted(rest) };
    }

    /// <summary>Parses info options from a query string, for an image uploaded in the request body.</summary>
    /// <param name="query">The options as query parameters, for example <c>palette=5&amp;blurhash=4:3</c>.</param>
    public static Result<InfoUrl, ImageUrlError> ReadQuery(string query)
    {
        if (query.Length > ImageUrlReader.LengthMax)
            return ImageUrlError.Create("query", query, $"at most {ImageUrlReader.LengthMax} characters");
        var options = new StringBuilder();
        foreach (var (name, value) in QueryStringParser.Split(query))
        {
            if (QueryStringParser.Decode(value) is not { } plain || plain.Contains('/')
                || InfoOptions.Find(name) is null)
            {
                return ImageUrlError.Create(name, value, QueryAllowed);
            }
            options.Append(name).Append(':').Append(plain).Append('/');
        }
        var draft = new UrlDraft();
        ReadOnlySpan<char> rest = options.ToString();
        return new OptionReader(ImageUrlRules.Default, InfoOptions.Catalogue).Read(ref rest, ref draft) is { } refusal
            ? refusal
            : Build(new SignedPath("", ""), "", in draft);
    }

    private static InfoUrl Build(SignedPath path, string source, in UrlDraft draft) => new()
    {
        Path = path,
        Source = source,
        ExpiresAt = draft.ExpiresAt,
        CacheBuster = draft.CacheBuster,
        IsPrivate = draft.IsPrivate,
        BypassesCache = draft.BypassesCache,
        CacheTags = draft.CacheTags,
        Parts = draft.Info.Parts,
        PaletteMax = draft.Info.PaletteMax,
        Blurhash = (draft.Info.BlurhashX, draft.Info.BlurhashY),
        Page = draft.Info.Page,
        Still = draft.Transform.Still == VideoStill.Default ? null : draft.Transform.Still,
        Hashes = draft.Info.Hashes ?? [],
    };
}
