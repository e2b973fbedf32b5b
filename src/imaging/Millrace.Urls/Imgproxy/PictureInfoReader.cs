using System.Text;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// Parses info URLs, which request image metadata. See <see cref="PictureUrlReader"/> for image URLs.
/// </summary>
public static class PictureInfoReader
{
    /// <summary>The path prefix that precedes the signature.</summary>
    public const string Prefix = "/info";

    private static readonly string QueryAllowed =
        "any of the options "
        + string.Join(", ", InfoOptions.All.Where(option => option.IsServed).Select(option => option.Name));

    /// <summary>Parses the path of an info URL.</summary>
    /// <param name="path">The path after <see cref="Prefix"/>.</param>
    /// <param name="rules">
    /// The rules for resolving the source URL. Presets and the list of allowed options do not apply to info URLs.
    /// </param>
    public static PictureInfoReading Read(SignedPath path, PictureUrlRules rules)
    {
        if (path.Path.Length > PictureUrlReader.LengthMax)
        {
            return new(null, PictureUrlRefusal.Of(
                "path", path.Path, $"at most {PictureUrlReader.LengthMax} characters"));
        }
        var draft = new PictureDraft();
        var rest = path.Path.AsSpan(1);
        if (new OptionReader(PictureUrlRules.Default, InfoOptions.Catalogue).Read(ref rest, ref draft) is { } option)
            return new(null, option);
        if (SourceReader.Read(rest, rules, out var source, out var format) is { } refusal) return new(null, refusal);
        if (!format.IsEmpty)
            return new(null, PictureUrlRefusal.Of("format", format, "a source URL without an output format suffix"));
        return new(Made(path, source, in draft), null);
    }

    /// <summary>Parses info options from a query string, for an image uploaded in the request body.</summary>
    /// <param name="query">The options as query parameters, for example <c>palette=5&amp;blurhash=4:3</c>.</param>
    public static PictureInfoReading ReadQuery(string query)
    {
        if (query.Length > PictureUrlReader.LengthMax)
        {
            return new(null, PictureUrlRefusal.Of(
                "query", query, $"at most {PictureUrlReader.LengthMax} characters"));
        }
        var options = new StringBuilder();
        foreach (var (name, value) in QueryText.Split(query))
        {
            if (QueryText.Decode(value) is not { } plain || plain.Contains('/') || InfoOptions.Find(name) is null)
                return new(null, PictureUrlRefusal.Of(name, value, QueryAllowed));
            options.Append(name).Append(':').Append(plain).Append('/');
        }
        var draft = new PictureDraft();
        ReadOnlySpan<char> rest = options.ToString();
        return new OptionReader(PictureUrlRules.Default, InfoOptions.Catalogue).Read(ref rest, ref draft) is { } refusal
            ? new(null, refusal)
            : new(Made(new SignedPath("", ""), "", in draft), null);
    }

    private static PictureInfoUrl Made(SignedPath path, string source, in PictureDraft draft) => new()
    {
        Path = path,
        Source = source,
        ExpiresAt = draft.ExpiresAt,
        Parts = draft.Info.Parts,
        PaletteMax = draft.Info.PaletteMax,
        Blurhash = (draft.Info.BlurhashX, draft.Info.BlurhashY),
        Hashes = draft.Info.Hashes ?? [],
    };
}
