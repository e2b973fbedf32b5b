using Millrace.Imaging.Formats;
using Millrace.Imaging.Routes;
using Millrace.Urls.Mounting;

namespace Millrace.Urls.Inspection;

/// <summary>Explains the request that an image URL in any dialect makes.</summary>
internal static class RequestExplanation
{
    private const string WholeFileText = "Returns the source file, without its private metadata.";

    /// <summary>Returns the source, the ignored options and the output, or the error.</summary>
    public static IEnumerable<UrlPart> Explain(UrlContext context, TimeProvider time) =>
        context.ParseAsServed() switch
        {
            ParsedImageUrl { Url: var url } =>
                [ExplainSource(url.Source, context), .. ExplainExpiry(url.ExpiresAt, time), .. ExplainImage(url)],
            ParsedInfoUrl { Url: var url } =>
            [
                ExplainSource(url.Source, context), .. ExplainExpiry(url.ExpiresAt, time),
                .. url.IgnoredOptions.Select(ExplainIgnored),
                new("reports", url.Report is null ? $"{url.Parts}" : "the sizes of the source and the result, as JSON"),
            ],
            SourceOutsideMount outside => [RejectSource(outside.Source), new("note", UrlModelHints.OutsideMount)],
            SignatureRequired => [new("access", "rejected: " + UrlModelHints.SignatureRequired, Rejected: true)],
            InvalidUrl invalid => [ExplainError(invalid.Error)],
            _ => [new("path", "rejected: the URL has no source after its signature", Rejected: true)],
        };

    private static UrlPart ExplainSource(string source, UrlContext context) =>
        context.Mounted.AllowsSource(source) && context.Mounted.ServerAllowsSource(source)
            ? new("source", source)
            : RejectSource(source);

    private static UrlPart RejectSource(string source) =>
        new("source", $"rejected: {source} is not in the allowed sources", Rejected: true);

    private static IEnumerable<UrlPart> ExplainImage(ImageUrl url)
    {
        if (url.SourceFormats == SourceFormatRules.WholeFile)
            return [.. url.IgnoredOptions.Select(ExplainIgnored), new("result", WholeFileText)];
        var transform = url.GetKnownTransform();
        return
        [
            .. url.IgnoredOptions.Select(ExplainIgnored),
            new("result", url.IsRaw ? "Returns the source file unchanged." : TransformText.Describe(url)),
            new("format", DescribeFormat(url)),
            .. url.Qualities.Where(_ => url.Transform.Quality is null && transform.Quality is null)
                .Select(each => new UrlPart("quality", $"{each.Value} for {each.Key.Name()}")),
            .. url.IsRaw ? Array.Empty<UrlPart>() : [new("as POST", $"/v1/images:convert?{transform}")],
            .. url.IsRaw ? [] : ExplainRoute(url),
            .. url.Layout is null
                ? Array.Empty<UrlPart>()
                : [new("geometry", "approximate above; the exact size and crop area depend on the source image")],
        ];
    }

    // The source is not fetched, so the route is that of a typical photo with the source's file extension.
    private static IEnumerable<UrlPart> ExplainRoute(ImageUrl url)
    {
        var extension = Path.GetExtension(url.Source.Split('?')[0]).TrimStart('.');
        var source = new ImageHeader(ImageFormats.FromExtension(extension) ?? ImageFormat.Jpeg, 2000, 1500)
        {
            IsOpaque = true,
            IsPhotograph = true,
        };
        var transform = url.ResolveTransform(string.Join(',', url.Negotiable.Select(ImageFormats.MediaType)), source);
        if (transform.Format.Explicit is not ({ } format and not ImageFormat.Svg)) yield break;
        var route = Route.Choose(transform, new(source, format));
        var scaling = route.ScalesPlanes ? "" : $"; libvips scales because {route.Scaling.Explain()}";
        var encoding = route.EncodesPlanes ? "" : $"; libvips encodes because {route.Encoding.Explain()}";
        yield return new(
            "route",
            $"{route.Name} for an opaque {source.Format.Title()} photo of a typical size (the source was not read)"
            + scaling + encoding);
    }

    private static string DescribeFormat(ImageUrl url)
    {
        if (url.IsRaw) return "the unprocessed source";
        var format = url.Format?.Name() ?? (url.PreferredFormats is { } preferred
            ? $"{JoinNames(preferred)}, preferring the source format"
            : "the source format");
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
        yield return new("expires", isOver ? $"rejected: the URL expired at {end:u}" : $"{end:u}", isOver);
    }

    private static string JoinNames(IEnumerable<ImageFormat> formats) =>
        string.Join(" or ", formats.Select(format => format.Name()));
}
