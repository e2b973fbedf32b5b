using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Inspection;

/// <summary>The parts of an imgproxy URL that a user entered.</summary>
/// <param name="Info"><c>/info</c> if the URL requests image metadata; otherwise, empty.</param>
/// <param name="Signature">The signature, or null if the URL has none.</param>
/// <param name="Path">The part of the path that is signed.</param>
internal sealed record ImageUrlParts(string Info, string? Signature, string Path)
{
    /// <summary>
    /// Splits a URL into its parts. The first path segment is treated as the signature, unless the URL can be parsed
    /// only as an unsigned URL.
    /// </summary>
    public static ImageUrlParts Split(string target, ImageUrlRules rules)
    {
        var isInfo = target.StartsWith(InfoUrlReader.Prefix + "/", StringComparison.Ordinal);
        if (isInfo) target = target[InfoUrlReader.Prefix.Length..];
        var unsigned = new ImageUrlParts(
            isInfo ? InfoUrlReader.Prefix : "", null, SignedPath.Read("/-" + target)?.Path ?? target);
        if (IsUnsigned(target, rules) || SignedPath.Read(target) is not { } signed) return unsigned;
        var whole = unsigned with { Signature = signed.Signature.ToString(), Path = signed.Path };
        return whole.Validate(rules) is not null && unsigned.Validate(rules) is null ? unsigned : whole;
    }

    /// <summary>The target with a placeholder for the signature.</summary>
    public string Unsigned => $"{Info}/unsafe{Path}";

    /// <summary>
    /// Returns the error that the server would report for the URL, ignoring the signature, or null if the URL is valid.
    /// </summary>
    public ImageUrlError? Validate(ImageUrlRules rules)
    {
        var path = new SignedPath(Signature ?? "-", Path);
        return Info.Length > 0
            ? InfoUrlReader.Read(path, rules).Error
            : ImageUrlReader.Read(path, rules).Error;
    }

    // A signature contains no argument separator and is never "plain" or "enc".
    private static bool IsUnsigned(string target, ImageUrlRules rules)
    {
        var first = target[1..].Split('/')[0];
        return first.Contains(rules.ArgumentSeparator, StringComparison.Ordinal) || first is "plain" or "enc";
    }
}
