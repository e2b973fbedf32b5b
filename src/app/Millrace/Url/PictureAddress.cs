using Millrace.Urls;
using Millrace.Urls.Imgproxy;
using Millrace.Urls.Signing;

namespace Millrace.Url;

/// <summary>A picture's URL as somebody has typed it, in its parts.</summary>
/// <param name="Origin">Scheme, host and port; empty: a path was typed.</param>
/// <param name="Info"><c>/info</c> where the URL asks about the picture; else empty.</param>
/// <param name="Signature">Null: none was typed.</param>
/// <param name="Path">What is signed.</param>
internal sealed record PictureAddress(string Origin, string Info, string? Signature, string Path)
{
    /// <summary>Cuts a URL. Whether its first part is a signature is told by what makes sense.</summary>
    public static PictureAddress Split(string text, PictureUrlRules rules)
    {
        var (origin, target) = Cut(text);
        if (target.StartsWith(rules.PathPrefix, StringComparison.Ordinal)) target = target[rules.PathPrefix.Length..];
        var isInfo = target.StartsWith(PictureInfoReader.Prefix + "/", StringComparison.Ordinal);
        if (isInfo) target = target[PictureInfoReader.Prefix.Length..];
        var unsigned = new PictureAddress(
            origin, isInfo ? PictureInfoReader.Prefix : "", null, SignedPath.Read("/-" + target)?.Path ?? target);
        if (IsBare(target) || SignedPath.Read(target) is not { } signed) return unsigned;
        var whole = unsigned with { Signature = signed.Signature.ToString(), Path = signed.Path };
        return whole.Refusal(rules) is not null && unsigned.Refusal(rules) is null ? unsigned : whole;
    }

    // Scheme, host and port, and the rest from its slash on.
    private static (string Origin, string Target) Cut(string text)
    {
        if (text.StartsWith('/')) return ("", text);
        var scheme = text.IndexOf("://", StringComparison.Ordinal);
        if (scheme < 0) return ("", "/" + text);
        var slash = text.IndexOf('/', scheme + 3);
        return slash < 0 ? (text, "/") : (text[..slash], text[slash..]);
    }

    /// <summary>Why nothing is served for it, whatever its signature is; null: something is.</summary>
    public PictureUrlRefusal? Refusal(PictureUrlRules rules)
    {
        var path = new SignedPath(Signature ?? "-", Path);
        return Info.Length > 0
            ? PictureInfoReader.Read(path, rules).Refusal
            : PictureUrlReader.Read(path, rules).Refusal;
    }

    // No signature holds a colon or is called like this.
    private static bool IsBare(string target)
    {
        var first = target[1..].Split('/')[0];
        return first.Contains(':', StringComparison.Ordinal) || first is "plain" or "enc";
    }
}
