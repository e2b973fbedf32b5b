using Millrace.Imaging.Formats;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>The explanation of one part of a URL.</summary>
/// <param name="Part">The text of the part, or a label for it.</param>
/// <param name="Meaning">The meaning of the part, or the reason that it is invalid.</param>
/// <param name="IsRefused">Whether the server would reject the URL because of this part.</param>
internal sealed record UrlPart(string Part, string Meaning, bool IsRefused = false);

/// <summary>Explains each part of an image URL.</summary>
internal static class UrlExplanation
{
    private const string Example = "/plain/https://example.com/a";

    /// <summary>Returns an explanation of each part in order, followed by the resulting request.</summary>
    public static IEnumerable<UrlPart> Explain(ImageUrlParts address, UrlCommandContext terms, TimeProvider time)
    {
        yield return ExplainSignature(address, terms);
        var options = address.Path[1..].Split('/').TakeWhile((segment, at) =>
            segment.Contains(':', StringComparison.Ordinal) || (at == 0 && terms.Rules.OnlyPresets)).ToList();
        var parts = options.ConvertAll(option => ExplainOption(option, address, terms.Rules));
        foreach (var part in parts) yield return part;
        var outcome = address.Info.Length > 0
            ? ExplainInfoRequest(address, terms, time)
            : ExplainImageRequest(address, terms, time);
        foreach (var part in outcome)
        {
            // Skip the overall error if it was already reported for an option.
            if (!part.IsRefused || !parts.Exists(option => option.IsRefused)) yield return part;
        }
    }

    private static UrlPart ExplainSignature(ImageUrlParts address, UrlCommandContext terms)
    {
        if (address.Signature is not { } signature) return new("signature", "none; add one with 'millrace url sign'");
        if (terms.Pairs.Count == 0 && terms.Trusted.Count == 0)
            return new(signature, "signature, not checked: no key is configured; use --key and --salt");
        var path = new SignedPath(signature, address.Path);
        return UrlSignature.IsValid(path, terms.Pairs, terms.SignatureSize, terms.Trusted)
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

    private static IEnumerable<UrlPart> ExplainImageRequest(
        ImageUrlParts address, UrlCommandContext terms, TimeProvider time)
    {
        var reading = ImageUrlReader.Read(new SignedPath("-", address.Path), terms.Rules);
        if (reading.Url is not { } url) return [ExplainError(reading.Refusal!)];
        var format = url.Negotiable.Count > 0
            ? $"{JoinNames(url.Negotiable)} if the browser accepts it, else {url.Format?.Name() ?? "the source format"}"
            : url.Format?.Name() ?? "the source format";
        // Format-specific options can be applied only if the output format is fixed.
        var transform = url is { Negotiable.Count: 0, Format: { } one } ? url.GetTransformFor(one) : url.Transform;
        return
        [
            new("source", url.Source),
            .. ExplainExpiry(url.ExpiresAt, time),
            new("format", url.IsRaw ? "the unprocessed source" : format),
            .. url.IsRaw ? Array.Empty<UrlPart>() : [new("as POST", $"/v1/images:convert?{transform}")],
        ];
    }

    private static IEnumerable<UrlPart> ExplainInfoRequest(
        ImageUrlParts address, UrlCommandContext terms, TimeProvider time)
    {
        var reading = InfoUrlReader.Read(new SignedPath("-", address.Path), terms.Rules);
        return reading.Url is { } url
            ? [new("source", url.Source), .. ExplainExpiry(url.ExpiresAt, time), new("tells", $"{url.Parts}")]
            : [ExplainError(reading.Refusal!)];
    }

    private static UrlPart ExplainError(ImageUrlError refusal) => new(refusal.Option, $"rejected: {refusal}", true);

    private static IEnumerable<UrlPart> ExplainExpiry(DateTimeOffset? expires, TimeProvider time)
    {
        if (expires is not { } end) yield break;
        var isOver = end <= time.GetUtcNow();
        yield return new("expires", $"{end:u}{(isOver ? " (expired; the URL is rejected)" : "")}", isOver);
    }

    private static string JoinNames(IEnumerable<ImageFormat> formats) =>
        string.Join(" or ", formats.Select(format => format.Name()));
}
