using Millrace.Imaging.Formats;
using Millrace.Urls;

namespace Millrace.Url;

/// <summary>Explains the request that an image URL in any dialect makes.</summary>
internal static class RequestExplanation
{
    /// <summary>Returns the source, the ignored options and the output, or the error.</summary>
    public static IEnumerable<UrlPart> Explain(string target, UrlCommandContext context, TimeProvider time) =>
        context.ParseAsSigned(target) switch
        {
            ParsedImageUrl { Url: var url } =>
                [ExplainSource(url.Source, context), .. ExplainExpiry(url.ExpiresAt, time), .. ExplainImage(url)],
            ParsedInfoUrl { Url: var url } =>
            [
                ExplainSource(url.Source, context), .. ExplainExpiry(url.ExpiresAt, time),
                .. url.IgnoredOptions.Select(ExplainIgnored),
                new("tells", url.Report is null ? $"{url.Parts}" : "the sizes of the source and the result, as JSON"),
            ],
            InvalidUrl invalid => [ExplainError(invalid.Error)],
            _ => [new("path", "rejected: the URL has no source after its signature", IsRefused: true)],
        };

    private static UrlPart ExplainSource(string source, UrlCommandContext context) =>
        context.Mounted.Sources?.AllowsSource(source) == false
            ? new("source", $"rejected: {source} is not in the dialect's allowed sources", IsRefused: true)
            : new("source", source);

    private static IEnumerable<UrlPart> ExplainImage(ImageUrl url)
    {
        // Format-specific options can be applied only if the output format is fixed.
        var transform = url is { Negotiable.Count: 0, Format: { } one } ? url.GetTransformFor(one) : url.Transform;
        return
        [
            .. url.IgnoredOptions.Select(ExplainIgnored),
            new("format", DescribeFormat(url)),
            .. url.Qualities.Where(_ => url.Transform.Quality is null && transform.Quality is null)
                .Select(each => new UrlPart("quality", $"{each.Value} for {each.Key.Name()}")),
            .. url.IsRaw ? Array.Empty<UrlPart>() : [new("as POST", $"/v1/images:convert?{transform}")],
            .. url.Layout is null
                ? Array.Empty<UrlPart>()
                : [new("geometry", "approximate above; the exact size and crop area depend on the source image")],
        ];
    }

    private static string DescribeFormat(ImageUrl url)
    {
        if (url.IsRaw) return "the unprocessed source";
        var format = url.Format?.Name() ?? "the source format";
        return url.Negotiable.Count > 0
            ? $"{JoinNames(url.Negotiable)} if the browser accepts it, else {format}"
            : format;
    }

    private static UrlPart ExplainIgnored(string option) => new(option, "ignored: accepted only for compatibility");

    private static UrlPart ExplainError(ImageUrlError refusal) => new(refusal.Option, $"rejected: {refusal}", true);

    private static IEnumerable<UrlPart> ExplainExpiry(DateTimeOffset? expires, TimeProvider time)
    {
        if (expires is not { } end) yield break;
        var isOver = end <= time.GetUtcNow();
        yield return new("expires", $"{end:u}{(isOver ? " (expired; the URL is rejected)" : "")}", isOver);
    }

    private static string JoinNames(IEnumerable<ImageFormat> formats) =>
        string.Join(" or ", formats.Select(format => format.Name()));
}
