using Millrace.Urls.Signing;

namespace Millrace.Urls.Mounting;

/// <summary>Enforces <see cref="SigningPolicy.IsProtected"/> for a URL that its dialect has accepted.</summary>
internal static class ProtectedSourceCheck
{
    /// <summary>Returns whether an unsigned URL names a protected source as its image, fallback or watermark.</summary>
    public static bool Rejects(
        UrlParseResult result, IUrlDialect dialect, string target, SigningPolicy signing, ImageUrlRules rules)
    {
        if (signing.IsProtected is not { } isProtected) return false;
        return GetSources(result).OfType<string>().Any(isProtected) && !IsSigned(dialect, target, signing, rules);
    }

    private static bool IsSigned(IUrlDialect dialect, string target, SigningPolicy signing, ImageUrlRules rules)
    {
        // A trusted signature fits every path, and a mount with its own key can serve whole files without a signature.
        var strict = signing with { AllowsUnsigned = false, Trusted = [], HasOwnKey = false };
        return dialect.HasSignatures && dialect.Parse(target, strict, rules) is ParsedImageUrl or ParsedInfoUrl;
    }

    private static IEnumerable<string?> GetSources(UrlParseResult result) => result switch
    {
        ParsedImageUrl { Url: var url } => [url.Source, url.FallbackSource, .. url.WatermarkSources ?? []],
        ParsedInfoUrl { Url: var url } => [url.Source],
        _ => [],
    };
}
