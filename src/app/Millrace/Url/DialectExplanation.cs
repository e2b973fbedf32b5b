using Millrace.Urls;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>Explains an image URL in any dialect.</summary>
internal static class DialectExplanation
{
    /// <summary>Returns the URL's tenant, dialect and signature, followed by the resulting request.</summary>
    public static IEnumerable<UrlPart> Explain(UrlCommandContext context, TimeProvider time)
    {
        if (context.Location.Tenant is { } tenant)
            yield return new("tenant", $"{tenant}; its own keys, presets, sources and dialects were not loaded");
        var parts = context.IsImgproxy
            ? UrlExplanation.Explain(ImageUrlParts.Split(context.Location.Target, context.Rules), context, time)
            : ExplainOther(context, time);
        foreach (var part in parts) yield return part;
    }

    private static IEnumerable<UrlPart> ExplainOther(UrlCommandContext context, TimeProvider time) =>
    [
        new("dialect", context.Mounted.Dialect.Name),
        ExplainSignature(context),
        .. RequestExplanation.Explain(context.Location.Target, context, time),
    ];

    private static UrlPart ExplainSignature(UrlCommandContext context)
    {
        if (!context.Mounted.Dialect.HasSignatures) return new("signature", "none; this dialect has no signatures");
        if (context.Signing.Pairs.Count == 0) return new("signature", "not checked: no key is configured; use --key");
        if (IsAccepted(context.Signing with { AllowsUnsigned = false })) return new("signature", "valid");
        return IsAccepted(context.Signing with { AllowsUnsigned = true })
            ? new("signature", "none; add one with 'millrace url sign'")
            : new("signature", "invalid: it does not match any configured key", IsRefused: true);

        bool IsAccepted(SigningPolicy signing) =>
            context.Mounted.Dialect.Parse(context.Location.Target, signing, context.Rules) is not InvalidSignature;
    }
}
