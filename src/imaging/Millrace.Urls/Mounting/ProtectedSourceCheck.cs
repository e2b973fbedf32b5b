using Millrace.Urls.Signing;

namespace Millrace.Urls.Mounting;

/// <summary>Enforces <see cref="SigningPolicy.IsProtected"/> for a URL that its dialect has accepted.</summary>
internal static class ProtectedSourceCheck
{
    /// <summary>Returns whether a URL names a protected source as its image, fallback or watermark.</summary>
    public static bool NamesProtectedSource(UrlParseResult result, SigningPolicy signing) =>
        signing.IsProtected is { } isProtected && GetSources(result).OfType<string>().Any(isProtected);

    /// <summary>Returns whether a pair has signed the URL, so that a visitor cannot have chosen its sources.</summary>
    public static bool IsSigned(IUrlDialect dialect, string target, SigningPolicy signing, ImageUrlRules rules)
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
