using Millrace.Imaging.Dialects;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Thumbor;

/// <summary>The URLs of thumbor and imagor: <c>/SIGNATURE/300x200/filters:quality(70)/SOURCE</c>.</summary>
public sealed class ThumborDialect : IUrlDialect
{
    private const string SourceAllowed = "a percent-encoded URL or path without control characters or '..'";

    private static readonly TimeSpan DefaultTtl = TimeSpan.FromDays(1);

    public string Name => "thumbor";

    public bool HasSignatures => true;

    public string GetExample(string path) => $"/{ThumborSignature.Unsigned}/300x200/{path}";

    public string Sign(string target, SigningPolicy signing)
    {
        var path = Split(target) is var (first, rest) && ThumborSignature.HasValidForm(first, signing)
            ? rest
            : target.Split('?')[0].TrimStart('/');
        return $"/{ThumborSignature.Sign(path, signing)}/{path}";
    }

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules)
    {
        if (target.Length > PathSource.TargetLengthMax)
            return Reject("path", target, $"at most {PathSource.TargetLengthMax} characters");
        if (Split(target) is not var (signature, path)) return Reject("path", target, "/SIGNATURE/OPTIONS/SOURCE");
        if (!ThumborSignature.IsAuthorized(signature, path, signing)) return new InvalidSignature();

        var draft = new ThumborDraft
        {
            Transform = new() { AutoOrient = rules.RespectsOrientation },
            IsImagor = rules.FollowsImagor,
        };
        if (ThumborPathReader.Read(path, draft, rules.MountOptions) is { } error) return new InvalidUrl(error);
        if (ResolveSource(draft.Source, rules) is not { } source) return Reject("source", draft.Source, SourceAllowed);
        if (rules.IgnoresSmart) draft.Layout = draft.Layout with { IsSmart = false };
        RemoveUnsupported(draft);
        var result = draft.IsMeta ? BuildMeta(draft, source, rules) : BuildImage(draft, source, rules);
        return result is ParsedUrl parsed ? parsed with { IsSigned = signature != ThumborSignature.Unsigned } : result;
    }

    public string? FindContentOption(string ignored) => ThumborFilters.FindContentOption(ignored);

    public ErrorResponse? FormatError(UrlFailure failure) => failure.Kind switch
    {
        UrlFailureKind.Other => null,
        UrlFailureKind.InvalidSignature =>
            new(400, "The signature is missing or invalid. Sign the path that follows it with the security key."),
        UrlFailureKind.SourceNotFound => new(404, failure.Message),
        UrlFailureKind.SourceFailed => new(502, failure.Message),
        UrlFailureKind.SourceTimedOut => new(504, failure.Message),
        _ => new(400, failure.Message),
    };

    public CachePolicy? GetCachePolicy(ImageUrl url, TimeSpan? ttl, TimeSpan? sourceMaxAge) =>
        new CachePolicy(url.MaxAge ?? ttl ?? DefaultTtl);

    // The query is neither signed nor part of the source.
    private static (string Signature, string Path)? Split(string target) =>
        target.Split('?', 2)[0].Split('/', 3) is ["", { Length: > 0 } signature, { Length: > 0 } path]
            ? (signature, path)
            : null;

    // thumbor decodes the source once, so %3F starts the query of a web source. Without a base URL, the source starts
    // with its host name.
    private static string? ResolveSource(string text, ImageUrlRules rules)
    {
        // imagor also accepts a source in Base64.
        if (text.StartsWith("b64:", StringComparison.Ordinal)) text = SourceDecoder.FromBase64(text.AsSpan(4)) ?? "";
        var baseUrl = rules.BaseUrl.Length > 0 ? rules.BaseUrl : "https://";
        var source = PathSource.Resolve(text, baseUrl);
        return source is not null && WebUrl.IsWeb(source) && PercentEncoding.Decode(text) is { } decoded
            ? PathSource.Resolve(decoded.Replace("#", "%23", StringComparison.Ordinal), baseUrl)
            : source;
    }

    private static void RemoveUnsupported(ThumborDraft draft)
    {
        // The size after trimming is known only to the kernel, so options that need that size take precedence.
        if (draft.Transform.Trim is not null && (draft.IsMeta || !draft.Layout.CanApproximate()))
        {
            draft.Transform = draft.Transform with { Trim = null };
            draft.Ignored.Add("trim");
        }
        // imagor applies padding only as a part of the fill filter.
        if (draft.Layout.Padding != default && !draft.Layout.Fills && !draft.HasPaddingFilter)
        {
            draft.Layout = draft.Layout with { Padding = default };
            draft.Ignored.Add("the padding of a URL that has no fill filter");
        }
    }

    private static ParsedInfoUrl BuildMeta(ThumborDraft draft, string source, ImageUrlRules rules) => new(new()
    {
        Path = default,
        Source = source,
        Report = new ThumborMeta(Uri.UnescapeDataString(draft.Source), draft.Layout, rules.RespectsOrientation),
        ExpiresAt = draft.ExpiresAt,
        IgnoredOptions = draft.Ignored,
    });

    private static UrlParseResult BuildImage(ThumborDraft draft, string source, ImageUrlRules rules)
    {
        var watermarks = draft.WatermarkSources.ConvertAll(text => ResolveSource(text, rules) ?? "");
        if (watermarks.IndexOf("") is >= 0 and var invalid)
            return Reject("watermark", draft.WatermarkSources[invalid], SourceAllowed);
        var layout = draft.Layout;
        var negotiable = draft.Format is null ? rules.AutoFormats : rules.EnforcedFormats;
        var transform = layout.Approximate(draft.Transform) with
        {
            Format = ImageUrl.ToOutputFormat(draft.Format, negotiable.Count > 0),
        };
        var url = new ImageUrl
        {
            Source = source,
            Transform = CanonicalTransform.Normalize(transform),
            Layout = transform.Trim is null ? layout : null,
            NamesPosition = draft.IsAligned || layout is not { IsSmart: false, Crop: null, Focals.Boxes: [] },
            Format = draft.Format,
            Negotiable = negotiable,
            PreferredFormats = rules.PreferredFormats,
            Choices = rules.Choices with { ProgressiveJpeg = true, AllowsBaselineSource = true },
            WatermarkSources = watermarks.Count > 0 ? watermarks : null,
            MaxAge = draft.MaxAge,
            ExpiresAt = draft.ExpiresAt,
            IgnoredOptions = draft.Ignored,
        };
        // With "orig", the result can be as large as the source.
        var isOriginal = layout.Width == ThumborLayout.Original || layout.Height == ThumborLayout.Original;
        var size = isOriginal ? default : new RequestedSize(Scale(layout.Width), Scale(layout.Height));
        return new ParsedImageUrl(url) { Size = size };

        int Scale(int side) => side > 0 ? Math.Max(1, (int)(side * layout.Proportion)) : 0;
    }

    private static InvalidUrl Reject(string option, string value, string allowed) =>
        new(ImageUrlError.Create(option, value, allowed));
}
