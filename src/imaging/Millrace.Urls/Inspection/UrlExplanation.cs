using Millrace.Urls.Mounting;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>Explains an image URL in any dialect.</summary>
public static class UrlExplanation
{
    /// <summary>Explains the URL's dialect and signature, followed by the resulting request.</summary>
    /// <param name="location">The URL.</param>
    /// <param name="owner">The server or tenant that serves the URL.</param>
    /// <param name="first">The parts that precede the others, such as the tenant.</param>
    public static ExplainedUrl Explain(
        UrlLocation location, UrlOwner owner, TimeProvider time, params IEnumerable<UrlPart> first)
    {
        if (owner.Find(location) is not { } context)
            return new([.. first, new("path", "rejected: " + owner.DescribeMismatch(), Rejected: true)]);
        var parts = context.IsImgproxy
            ? ImgproxyExplanation.Explain(ImageUrlParts.Split(context.Location.Target, context.Rules), context, time)
            : [new("dialect", context.Dialect.Name), ExplainSignature(context),
                .. RequestExplanation.Explain(context, time)];
        var explained = AddNotes(new([.. first, .. parts]), context);
        return context.ParseAsServed() switch
        {
            ParsedImageUrl { Url: var url } =>
                explained with { Source = url.Source, Transform = url.GetKnownTransform().ToString() },
            ParsedInfoUrl { Url: var url } => explained with { Source = url.Source },
            SourceOutsideMount outside => explained with { Source = outside.Source },
            _ => explained,
        };
    }

    /// <summary>Returns whether an owner accepts the signature of a URL, or its lack of one.</summary>
    public static bool IsAuthorized(UrlLocation location, UrlOwner owner) => owner.Find(location) is { } context
        && context.Dialect.Parse(context.Location.Target, context.Signing, context.Rules) is not InvalidSignature;

    private static ExplainedUrl AddNotes(ExplainedUrl explained, UrlContext context)
    {
        var target = context.Location.Target;
        if (explained.Valid) return explained;
        var note = context.ExplainModel(context.ParseAsServed());
        if (note.Length == 0 && context.Dialect.Parse(target, context.Signing, context.Rules) is InvalidSignature)
            note = context.Owner.Model.ExplainSignature();
        return note.Length == 0 ? explained : new([.. explained.Parts, new("note", note.TrimStart())]);
    }

    private static UrlPart ExplainSignature(UrlContext context)
    {
        if (!context.Dialect.HasSignatures) return new("signature", "none; this dialect has no signatures");
        var signing = context.Signing;
        if (context.MayLackKeys && signing.Pairs.Count == 0)
            return new("signature", "not checked: no key is configured; use --key");
        var strict = signing with { AllowsUnsigned = false };
        if (IsAccepted(strict with { Pairs = [] }))
            return new("signature", "not needed, because the URL has no commands");
        if (IsAccepted(strict)) return new("signature", "valid");
        if (!context.MayLackKeys && IsAccepted(signing)) return new("signature", "none; unsigned URLs are allowed");
        return IsAccepted(signing with { AllowsUnsigned = true })
            ? context.ExplainMissingSignature()
            : new("signature", "invalid: the URL was edited, or signed with another key", Rejected: true);

        bool IsAccepted(SigningPolicy policy) =>
            context.Dialect.Parse(context.Location.Target, policy, context.Rules) is not InvalidSignature;
    }
}
