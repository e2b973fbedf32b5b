using Millrace.Imaging.Dialects;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Cloudflare;

/// <summary>The URLs of Cloudflare Images: <c>/cdn-cgi/image/width=300,format=auto/SOURCE</c>.</summary>
public sealed class CloudflareDialect : IUrlDialect
{
    private const string Prefix = "/cdn-cgi/image/";
    private const int DefaultQuality = 85;

    // WebP is preferred because it encodes faster.
    private static readonly ImageFormat[] Negotiated = [ImageFormat.Webp, ImageFormat.Avif];

    // The AVIF encoder has another scale, so it keeps its own default.
    private static readonly Dictionary<ImageFormat, int> Qualities = new()
    {
        [ImageFormat.Jpeg] = DefaultQuality,
        [ImageFormat.Webp] = DefaultQuality,
    };

    private static readonly SourceFormatRules SourceFormats = new() { KeepsSvg = true };

    public string Name => "cloudflare";

    public bool HasSignatures => false;

    public string FixedPath => Prefix;

    public string GetExample(string path) => $"{Prefix}width=300,height=200,fit=cover/{path}";

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules)
    {
        if (target.Length > PathSource.TargetLengthMax)
            return Reject("path", target, $"at most {PathSource.TargetLengthMax} characters");
        if (Split(target) is not var (options, path)) return Reject("path", target, Prefix + "OPTIONS/SOURCE");

        var draft = new CloudflareDraft();
        if (CloudflareOptions.Read(options, draft, rules.MountOptions) is { } error) return new InvalidUrl(error);
        if (PathSource.Resolve(path, rules.BaseUrl) is not { } source)
        {
            return Reject("source", path, rules.BaseUrl.Length > 0
                ? "an http or https URL, or a path without '..'"
                : "an http or https URL, because no base URL is configured for paths");
        }
        if (source.Contains(Prefix, StringComparison.Ordinal))
            return Reject("source", path, "the URL of the original image, because transformations cannot be nested");
        if (draft.Layout.Trims() && draft.Transform.Trim is not null) draft.Ignored.Add("trim=border");
        return draft.FormatName == "json" ? BuildInfo(draft, source) : BuildImage(draft, path, source, rules);
    }

    // An empty value leaves an option unset.
    public string? FindContentOption(string ignored) =>
        ignored.Split('=', 2) is [("border" or "draw" or "segment" or "trim") and var name, not ""] ? name : null;

    // Cloudflare documents its error codes, but not their HTTP statuses.
    public ErrorResponse? FormatError(UrlFailure failure) => failure.Kind switch
    {
        UrlFailureKind.InvalidUrl => CreateError(400, 9401, failure),
        UrlFailureKind.SourceNotAllowed => CreateError(403, 9401, failure),
        UrlFailureKind.TooManyBytes => CreateError(413, 9402, failure),
        UrlFailureKind.SourceNotFound => CreateError(404, 9404, failure),
        UrlFailureKind.NotAnImage => CreateError(415, 9412, failure),
        UrlFailureKind.TooManyPixels => CreateError(413, 9413, failure),
        UrlFailureKind.SourceTimedOut => CreateError(504, 9504, failure),
        UrlFailureKind.SourceFailed => CreateError(502, 9509, failure),
        _ => null,
    };

    private static ErrorResponse CreateError(int status, int code, UrlFailure failure) =>
        new(status, $"ERROR {code}: {failure.Message}") { Headers = [("Cf-Resized", $"err={code}")] };

    private static (string Options, string Path)? Split(string target) =>
        target.StartsWith(Prefix, StringComparison.Ordinal)
        && target[Prefix.Length..].Split('/', 2) is [var encoded, { Length: > 0 } path]
        && PercentEncoding.Decode(encoded) is { } options
            ? (options, path)
            : null;

    private static ParsedInfoUrl BuildInfo(CloudflareDraft draft, string source)
    {
        // Only the kernel can find borders.
        if (!draft.Layout.Trims() && draft.Transform.Trim is not null) draft.Ignored.Add("trim=border");
        return new(new()
        {
            Path = default,
            Source = source,
            Report = new CloudflareInfo(CanonicalTransform.Normalize(draft.BuildTransform()), draft.Layout),
            IgnoredOptions = draft.Ignored,
        });
    }

    private static ParsedImageUrl BuildImage(CloudflareDraft draft, string path, string source, ImageUrlRules rules)
    {
        var negotiable = draft.FormatName != "auto" ? rules.EnforcedFormats
            : rules.AutoFormats.Count > 0 ? rules.AutoFormats
            : Negotiated;
        var transform = draft.BuildTransform() with
        {
            Format = ImageUrl.ToOutputFormat(draft.Format, negotiable.Count > 0),
        };
        return new(new()
        {
            Source = source,
            Transform = CanonicalTransform.Normalize(transform),
            Layout = draft.Layout.Trims() || draft.Layout.OnlyEnlarges ? draft.Layout : null,
            NamesPosition = draft.NamesGravity || draft.Layout.Trims(),
            Format = draft.Format,
            Negotiable = negotiable,
            PreferredFormats = rules.PreferredFormats,
            Qualities = Qualities,
            SourceFormats = SourceFormats,
            ErrorRedirect = draft.RedirectsOnError ? GetRedirect(path) : null,
            Choices = rules.Choices with
            {
                ProgressiveJpeg = draft.FormatName != "baseline-jpeg",
                AllowsBaselineSource = true,
                Webp = transform.Quality == 100 ? WebpCompression.Lossless : WebpCompression.Lossy,
            },
            IgnoredOptions = draft.Ignored,
        });
    }

    // A path stays on the request's host, so that the base URL is not revealed. It must not start with two slashes.
    private static string GetRedirect(string path) => PathSource.Resolve(path, baseUrl: "") is { } absolute
        ? WebUrl.Escape(absolute)
        : WebUrl.EscapePath("/" + path.TrimStart('/'));

    private static InvalidUrl Reject(string option, string value, string allowed) =>
        new(ImageUrlError.Create(option, value, allowed));
}
