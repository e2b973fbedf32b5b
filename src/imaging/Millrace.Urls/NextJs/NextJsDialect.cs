using Millrace.Imaging.Formats;
using Millrace.Urls.Signing;

namespace Millrace.Urls.NextJs;

/// <summary>The URLs of the Next.js optimizer: <c>/_next/image?url=SOURCE&amp;w=WIDTH&amp;q=QUALITY</c>.</summary>
public sealed class NextJsDialect : IUrlDialect
{
    private static readonly TimeSpan DefaultTtl = TimeSpan.FromHours(4);
    private static readonly CachePolicy Immutable = new(TimeSpan.FromDays(3_650), "immutable");

    public string Name => "nextjs";

    public bool HasSignatures => false;

    public string FixedPath => NextJsUrlReader.Path;

    // The defaults of images.imageSizes and images.deviceSizes in Next.js 16.
    public IReadOnlyList<string> DefaultSizes { get; } =
        ["32", "48", "64", "96", "128", "256", "384", "640", "750", "828", "1080", "1200", "1920", "2048", "3840"];

    public IReadOnlyList<int> DefaultQualities { get; } = [75];

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules) =>
        NextJsUrlReader.Read(target, rules);

    public string? FindContentOption(string ignored) => null;

    public string GetExample(string path) => $"{FixedPath}?url={Uri.EscapeDataString("/" + path)}&w=640&q=75";

    public ErrorResponse? FormatError(UrlFailure failure) => new(
        failure.Kind switch
        {
            UrlFailureKind.InvalidUrl or UrlFailureKind.SourceNotAllowed or UrlFailureKind.NotAnImage => 400,
            UrlFailureKind.TooManyBytes => 413,
            _ => failure.Status,
        },
        failure.Message);

    public CachePolicy? GetCachePolicy(ImageUrl url, TimeSpan? ttl, TimeSpan? sourceMaxAge)
    {
        if (IsBuildOutput(url.Source)) return Immutable;
        var minimum = ttl ?? DefaultTtl;
        return new(sourceMaxAge > minimum ? sourceMaxAge.Value : minimum, "must-revalidate");
    }

    public IReadOnlyList<(string Name, string Value)> GetHeaders(CacheOutcome cache, ImageFormat? format)
    {
        var status = ("X-Nextjs-Cache", cache.ToString().ToUpperInvariant());
        return format == ImageFormat.Ico ? [status, ("Content-Type", "image/x-icon")] : [status];
    }

    // The names of imported images contain a hash of their content.
    private static bool IsBuildOutput(string source) => source.Split('?')[0] is var path
        && (path.Contains("/_next/static/media/", StringComparison.Ordinal)
            || path.Contains("/_next/static/immutable/media/", StringComparison.Ordinal));
}
