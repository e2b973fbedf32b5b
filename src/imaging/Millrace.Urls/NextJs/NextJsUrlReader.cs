using System.Globalization;
using System.Text;
using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Queries;

namespace Millrace.Urls.NextJs;

/// <summary>Parses the URLs that the Image component of Next.js produces. Invalid input never throws.</summary>
internal static class NextJsUrlReader
{
    public const string Path = "/_next/image";

    private const int SourceLengthMax = 3_072;

    // Fits the longest source URL even if each character is three percent-encoded bytes.
    private const int TargetLengthMax = 32_768;

    private const int QualityMax = 100;
    private const string Syntax = Path + "?url=SOURCE&w=WIDTH&q=QUALITY";

    private static readonly string[] Required = ["url", "w", "q"];
    private static readonly ImageFormat[] DefaultFormats = [ImageFormat.Webp];

    private static readonly SourceFormatRules WithoutSvg = new()
    {
        Rejected = [ImageFormat.Svg, ImageFormat.Pdf, ImageFormat.Psd],
        Unprocessed = [ImageFormat.Ico, ImageFormat.Bmp],
        UnprocessedIfAnimated = [ImageFormat.Gif, ImageFormat.Png, ImageFormat.Webp],
        ConvertedToJpeg = [ImageFormat.Webp, ImageFormat.Avif],
    };

    private static readonly SourceFormatRules WithSvg =
        WithoutSvg with { Rejected = [ImageFormat.Pdf, ImageFormat.Psd] };

    public static UrlParseResult Read(string target, ImageUrlRules rules)
    {
        if (target.Length > TargetLengthMax) return Reject("path", target, $"at most {TargetLengthMax} characters");
        // A site with the trailingSlash option ends the path with a slash.
        if (target.Split('?', 2) is not [Path or Path + "/", _]) return Reject("path", target, Syntax);
        var query = QueryUrl.Split(target).Parameters.ToLookup(each => each.Name, each => each.Value);
        if (Array.Find(Required, name => query[name].Count() != 1) is { } name)
            return Reject(name, string.Join(',', query[name]), $"this parameter exactly once, as in {Syntax}");
        var (url, w, q) = (query["url"].Single(), query["w"].Single(), query["q"].Single());
        if (ReadSource(url, rules.BaseUrl, out var source) is { } allowed) return Reject("url", url, allowed);
        if (ParseInteger(w, Transform.SideMax) is not { } width)
            return Reject("w", w, $"an integer from 1 to {Transform.SideMax}");
        if (ParseInteger(q, QualityMax) is not { } quality) return Reject("q", q, $"an integer from 1 to {QualityMax}");
        var ignored = query.Select(parameter => parameter.Key).Except(Required).ToList();
        return new ParsedImageUrl(Build(source, width, quality, rules) with { IgnoredOptions = ignored })
        {
            Quality = quality,
        };
    }

    private static ImageUrl Build(string source, int width, int quality, ImageUrlRules rules) => new()
    {
        Source = source,
        Transform = CanonicalTransform.Normalize(new Transform { Width = width, Format = OutputFormat.Auto }),
        Negotiable = rules.AutoFormats.Count > 0 ? rules.AutoFormats : DefaultFormats,
        Qualities = new Dictionary<ImageFormat, int>
        {
            [ImageFormat.Jpeg] = quality,
            [ImageFormat.Webp] = quality,
            // Next.js treats AVIF at quality 50 as equivalent to the other formats at 80.
            [ImageFormat.Avif] = (int)Math.Round(quality * 50 / 80.0, MidpointRounding.AwayFromZero),
        },
        IsAttachment = true,
        SourceFormats = rules.AllowsSvg ? WithSvg : WithoutSvg,
        SkipFormats = [ImageFormat.Svg],
    };

    // Returns a description of the allowed values if the URL is invalid.
    private static string? ReadSource(string url, string baseUrl, out string source)
    {
        source = url;
        if (url.Length > SourceLengthMax) return $"at most {SourceLengthMax} characters";
        if (url is ['/'] or ['/', not '/', ..])
        {
            if (baseUrl.Length == 0) return "an absolute URL, or configure a base URL for the dialect";
            source = RelativeSource.Resolve(EncodeFileName(url), baseUrl) ?? "";
            if (source.Length == 0) return "a percent-encoded path without control characters";
        }
        else if (!IsAbsolute(url))
        {
            return "a path that starts with one slash, or an http or https URL";
        }
        return IsRecursive(source, baseUrl) ? $"the URL of an image instead of another {Path} URL" : null;
    }

    // Next.js finds a public file only if its path is either fully encoded or not encoded at all. A path with a space
    // must be encoded for HTTP, so characters such as '+' must then be encoded too, exactly as encodeURIComponent does.
    private static string EncodeFileName(string url) =>
        url.AsSpan().ContainsAnyExceptInRange('!', '~') && !url.AsSpan().ContainsAny("%?#") && !url.Any(char.IsControl)
            ? string.Concat(url.EnumerateRunes().Select(Escape))
            : url;

    private static string Escape(Rune letter) =>
        letter.Value is '/' or '!' or '\'' or '(' or ')' or '*' ? $"{letter}" : Uri.EscapeDataString($"{letter}");

    private static bool IsAbsolute(string url) =>
        WebUrl.IsWeb(url) && !url.Any(char.IsControl) && Uri.TryCreate(url, UriKind.Absolute, out _);

    // The site may forward its /_next/image to this server, so such a source would start a chain of requests.
    private static bool IsRecursive(string source, string baseUrl) =>
        baseUrl.Length > 0 && source.StartsWith(baseUrl, StringComparison.OrdinalIgnoreCase)
        && (Uri.UnescapeDataString(source.Split('?', '#')[0]) + "/").Contains(Path + "/", StringComparison.Ordinal);

    // int.TryParse alone would accept trailing null characters.
    private static int? ParseInteger(string text, int max) =>
        text.All(char.IsAsciiDigit)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value)
        && value >= 1 && value <= max
            ? value
            : null;

    private static InvalidUrl Reject(string name, string value, string allowed) =>
        new(ImageUrlError.Create(name, value, allowed));
}
