using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>Explains each part of an imgproxy URL.</summary>
internal static class ImgproxyExplanation
{
    private const string Example = "/plain/https://example.com/a";

    /// <summary>Returns an explanation of each part in order, followed by the resulting request.</summary>
    public static IEnumerable<UrlPart> Explain(ImageUrlParts address, UrlContext terms, TimeProvider time)
    {
        yield return ExplainSignature(address, terms);
        var path = ImageUrlReader.ReplaceSeparator("/" + address.Path.TrimStart('/'), terms.Rules.ArgumentSeparator);
        var options = path[1..].Split('/').TakeWhile((segment, at) =>
            segment.Contains(':', StringComparison.Ordinal) || (at == 0 && terms.Rules.OnlyPresets)).ToList();
        var parts = options.ConvertAll(option => ExplainOption(option, address, terms.Rules));
        foreach (var part in parts) yield return part;
        var outcome = RequestExplanation.Explain(terms, time);
        foreach (var part in outcome)
        {
            // Skip the overall error if it was already reported for an option.
            if (!part.Rejected || !parts.Exists(option => option.Rejected)) yield return part;
        }
    }

    private static UrlPart ExplainSignature(ImageUrlParts address, UrlContext terms)
    {
        if (address.Signature is not { } signature) return terms.ExplainMissingSignature();
        var signing = terms.Signing;
        if (terms.MayLackKeys && signing.Pairs.Count == 0 && signing.Trusted.Count == 0)
            return new(signature, "signature, not checked: no key is configured; use --key and --salt");
        var path = new SignedPath(signature, address.Path);
        if (ImgproxyDialect.IsSigned(path, signing)) return new(signature, "signature, valid");
        return ImgproxyDialect.IsAuthorized(path, signing)
            ? new(signature, "signature placeholder; unsigned URLs are allowed")
            : new(signature, "signature, invalid: the URL was edited, or signed with another key", Rejected: true);
    }

    private static UrlPart ExplainOption(string text, ImageUrlParts address, ImageUrlRules rules)
    {
        var alone = address with { Signature = null, Path = "/" + text + Example };
        if (alone.Validate(rules) is { } refusal) return new(text, $"rejected: {refusal}", Rejected: true);
        if (rules.OnlyPresets) return new(text, "presets: " + DescribePresets(text, rules));
        var name = text.Split(':')[0];
        var option = address.Info.Length > 0 ? InfoOptions.Find(name)! : UrlOptionCatalogue.Find(name)!;
        return new(text, option.Name == "preset"
            ? $"{option.Name}: {DescribePresets(text[(name.Length + 1)..], rules)}"
            : OptionText.Describe(option, text.Split(':')[1..]));
    }

    private static string DescribePresets(string names, ImageUrlRules rules) =>
        string.Join(", then ", names.Split(':').Select(name => $"{name} ({rules.Presets.GetValueOrDefault(name)})"));
}
