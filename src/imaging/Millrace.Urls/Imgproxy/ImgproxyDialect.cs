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

    public UrlParseResult Parse(string target, SigningPolicy signing, ImageUrlRules rules)
    {
        var isInfo = target.StartsWith(InfoUrlReader.Prefix + "/", StringComparison.Ordinal);
        if (isInfo) target = target[InfoUrlReader.Prefix.Length..];
        if (SignedPath.Read(target) is not { } path || !IsAuthorized(path, signing)) return Reject(target, rules);
        if (isInfo)
        {
            if (rules.MountOptions?.Check("info", "") is { } unlisted) return new InvalidUrl(unlisted);
            var info = InfoUrlReader.Read(path, rules);
            return info.IsSuccess ? new ParsedInfoUrl(info.Value) : new InvalidUrl(info.Error);
        }
        var image = ImageUrlReader.Read(path, rules);
        return image.IsSuccess ? new ParsedImageUrl(image.Value) : new InvalidUrl(image.Error);
    }

    // If unsigned URLs are allowed and there is no pair, any text can take the place of the signature.
    internal static bool IsAuthorized(SignedPath path, SigningPolicy signing) =>
        (signing.AllowsUnsigned && (signing.Pairs.Count == 0 || path.Signature.Span is "unsafe" or "insecure" or "_"))
        || IsSigned(path, signing);

    // imgproxy verifies the path without a doubled first slash.
    internal static bool IsSigned(SignedPath path, SigningPolicy signing) =>
        UrlSignature.IsValid(path, signing.Pairs, signing.SignatureSize, signing.Trusted)
        || (path.Path is ['/', '/', ..] && IsSigned(path.TrimSlashes(), signing));

    // A path without a source is not an image URL, so its signature is irrelevant. The source is not decrypted, because
    // the outcome would tell an unauthenticated client whether a ciphertext is valid.
    private static UrlParseResult Reject(string target, ImageUrlRules rules) =>
        ImageUrlReader.Read(target, rules with { SourceKey = null }).Error is { Option: "path" or "source" } error
            ? new InvalidUrl(error)
            : new InvalidSignature();
}
