using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>The URLs of imgproxy: <c>/SIGNATURE/OPTIONS/SOURCE</c> and <c>/info/SIGNATURE/OPTIONS/SOURCE</c>.</summary>
public sealed class ImgproxyDialect : IUrlDialect
{
    public string Name => "imgproxy";

    public bool HasSignatures => true;

    public string GetExample(string path) => "/unsafe/rs:fill:300:200/plain/local:///" + path;

    public string Sign(string target, SigningPolicy signing)
    {
        var info = target.StartsWith(InfoUrlReader.Prefix + "/", StringComparison.Ordinal) ? InfoUrlReader.Prefix : "";
        return SignedPath.Read(target[info.Length..]) is { Path: var path }
            ? $"{info}/{UrlSignature.Sign(path, signing.Pairs[0], signing.SignatureSize)}{path}"
            : target;
    }

    public string? FindContentOption(string ignored) => null;

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules)
    {
        var isInfo = target.StartsWith(InfoUrlReader.Prefix + "/", StringComparison.Ordinal);
        if (isInfo) target = target[InfoUrlReader.Prefix.Length..];
        if (SignedPath.Read(target) is not { } path) return Reject(target, rules);
        var isSigned = !IsPlaceholder(path, signing) && Matches(path, signing, trusted: []);
        if (!isSigned && !IsAuthorized(path, signing)) return Reject(target, rules);
        return isInfo ? ParseInfo(path, isSigned, rules) : ParseImage(path, isSigned, rules);
    }

    internal static bool IsAuthorized(SignedPath path, SigningPolicy signing) =>
        IsPlaceholder(path, signing) || IsSigned(path, signing);

    internal static bool IsSigned(SignedPath path, SigningPolicy signing) => Matches(path, signing, signing.Trusted);

    private static UrlParseResult ParseInfo(SignedPath path, bool isSigned, ImageUrlRules rules)
    {
        if (rules.MountOptions?.Check("info", "") is { } unlisted) return new InvalidUrl(unlisted);
        var info = InfoUrlReader.Read(path, rules);
        if (!info.IsSuccess) return new InvalidUrl(info.Error);
        if (isSigned && !SignaturePurpose.IsInfo(path, rules)) return new InvalidUrl(SignaturePurpose.NotForInfo(path));
        return new ParsedInfoUrl(info.Value) { IsSigned = isSigned };
    }

    private static UrlParseResult ParseImage(SignedPath path, bool isSigned, ImageUrlRules rules)
    {
        var image = ImageUrlReader.Read(path, rules);
        if (!image.IsSuccess) return new InvalidUrl(image.Error);
        if (isSigned && SignaturePurpose.IsInfo(path, rules)) return new InvalidUrl(SignaturePurpose.NotForImage(path));
        return new ParsedImageUrl(image.Value) { IsSigned = isSigned };
    }

    // If unsigned URLs are allowed and there is no pair, any text can take the place of the signature.
    private static bool IsPlaceholder(SignedPath path, SigningPolicy signing) =>
        signing.AllowsUnsigned && (signing.Pairs.Count == 0 || path.Signature.Span is "unsafe" or "insecure" or "_");

    // imgproxy verifies the path without a doubled first slash.
    private static bool Matches(SignedPath path, SigningPolicy signing, IReadOnlyList<string> trusted) =>
        UrlSignature.IsValid(path, signing.Pairs, signing.SignatureSize, trusted)
        || (path.Path is ['/', '/', ..] && Matches(path.TrimSlashes(), signing, trusted));

    // A path without a source is not an image URL, so its signature is irrelevant. The source is not decrypted, because
    // the outcome would tell an unauthenticated client whether a ciphertext is valid.
    private static UrlParseResult Reject(string target, ImageUrlRules rules) =>
        ImageUrlReader.Read(target, rules with { SourceKey = null }).Error is { Option: "path" or "source" } error
            ? new InvalidUrl(error)
            : new InvalidSignature();
}
