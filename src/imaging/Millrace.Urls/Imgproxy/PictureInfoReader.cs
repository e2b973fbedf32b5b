using System.Text;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>Reads URLs that ask about a picture, as <see cref="PictureUrlReader"/> reads those that show one.</summary>
public static class PictureInfoReader
{
    /// <summary>What stands before the signature.</summary>
    public const string Prefix = "/info";

    private static readonly string QueryAllowed =
        "some of " + string.Join(", ", InfoOptions.All.Where(option => option.IsServed).Select(option => option.Name));

    /// <summary>Reads a path.</summary>
    /// <param name="path">What stood behind <see cref="Prefix"/>.</param>
    /// <param name="rules">Presets and allowed options are those of pictures, and have no say here.</param>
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
        if (!format.IsEmpty) return new(null, PictureUrlRefusal.Of("format", format, "a source without a format"));
        return new(Made(path, source, in draft), null);
    }

    /// <summary>Reads the same options from a query, for an image that comes with the request.</summary>
    /// <param name="query">Options as parameters: <c>palette=5&amp;blurhash=4:3</c>.</param>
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
