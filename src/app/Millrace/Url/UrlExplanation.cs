using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>The explanation of one part of a URL.</summary>
/// <param name="Part">The text of the part, or a label for it.</param>
/// <param name="Meaning">The meaning of the part, or the reason that it is invalid.</param>
/// <param name="IsRefused">Whether the server would reject the URL because of this part.</param>
internal sealed record UrlPart(string Part, string Meaning, bool IsRefused = false);

/// <summary>Explains each part of an imgproxy URL.</summary>
internal static class UrlExplanation
{
    private const string Example = "/plain/https://example.com/a";

    /// <summary>Returns an explanation of each part in order, followed by the resulting request.</summary>
    public static IEnumerable<UrlPart> Explain(ImageUrlParts address, UrlCommandContext terms, TimeProvider time)
    {
        yield return ExplainSignature(address, terms);
        var path = ImageUrlReader.ReplaceSeparator(address.Path, terms.Rules.ArgumentSeparator);
        var options = path[1..].Split('/').TakeWhile((segment, at) =>
            segment.Contains(':', StringComparison.Ordinal) || (at == 0 && terms.Rules.OnlyPresets)).ToList();
        var parts = options.ConvertAll(option => ExplainOption(option, address, terms.Rules));
        foreach (var part in parts) yield return part;
        var outcome = RequestExplanation.Explain(address.Unsigned, terms, time);
        foreach (var part in outcome)
        {
            // Skip the overall error if it was already reported for an option.
            if (!part.IsRefused || !parts.Exists(option => option.IsRefused)) yield return part;
        }
    }

    private static UrlPart ExplainSignature(ImageUrlParts address, UrlCommandContext terms)
    {
        if (address.Signature is not { } signature) return new("signature", "none; add one with 'millrace url sign'");
        if (terms.Signing.Pairs.Count == 0 && terms.Signing.Trusted.Count == 0)
            return new(signature, "signature, not checked: no key is configured; use --key and --salt");
        var path = new SignedPath(signature, address.Path);
        return UrlSignature.IsValid(path, terms.Signing.Pairs, terms.Signing.SignatureSize, terms.Signing.Trusted)
            ? new(signature, "signature, valid")
            : new(signature, "signature, invalid: it does not match any configured key and salt", IsRefused: true);
    }

    private static UrlPart ExplainOption(string text, ImageUrlParts address, ImageUrlRules rules)
    {
        var alone = address with { Signature = null, Path = "/" + text + Example };
        if (alone.Validate(rules) is { } refusal) return new(text, $"rejected: {refusal}", IsRefused: true);
        if (rules.OnlyPresets) return new(text, "presets: " + DescribePresets(text, rules));
        var name = text.Split(':')[0];
        var option = address.Info.Length > 0 ? InfoOptions.Find(name)! : UrlOptionCatalogue.Find(name)!;
        return new(text, option.Name == "preset"
            ? $"{option.Name}: {DescribePresets(text[(name.Length + 1)..], rules)}"
            : $"{option.Name}: {option.Description}");
    }

    private static string DescribePresets(string names, ImageUrlRules rules) =>
        string.Join(", then ", names.Split(':').Select(name => $"{name} ({rules.Presets.GetValueOrDefault(name)})"));
}
