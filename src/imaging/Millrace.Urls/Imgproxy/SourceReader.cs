using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>Reads the last part of a path: the source, and the format behind it.</summary>
internal static class SourceReader
{
    private const string Plain = SignedPath.Plain + "/";
    private const string Encrypted = "enc/";

    private const string PlainAllowed =
        "plain/ and a URL in percent encoding, with at most one '@' and a format behind it";

    private const string EncodedAllowed =
        "a URL in URL-safe base64, with at most one '.' and a format behind it, or plain/ and the URL";

    private const string EncryptedAllowed = "enc/ and a URL encrypted with the key that this server has";

    private const string WholeAllowed = "a URL with its scheme and without control characters";

    /// <summary>Reads it; the format is empty where none is named.</summary>
    public static PictureUrlRefusal? Read(
        ReadOnlySpan<char> text, PictureUrlRules rules, out string source, out ReadOnlySpan<char> format)
    {
        var (decoded, allowed) = Decode(text, rules, out format);
        source = string.IsNullOrEmpty(decoded) ? "" : Whole(decoded, rules);
        if (IsWhole(source)) return null;
        // One refusal for all that is wrong with an encrypted one: another would tell that its padding was right.
        if (text.StartsWith(Encrypted)) return PictureUrlRefusal.Of("enc", text, EncryptedAllowed);
        // As it was written: what stands before it here is the server's own affair.
        return source.Length == 0
            ? PictureUrlRefusal.Of("source", text, allowed)
            : PictureUrlRefusal.Of("source", decoded, WholeAllowed);
    }

    private static (string? Source, string Allowed) Decode(
        ReadOnlySpan<char> text, PictureUrlRules rules, out ReadOnlySpan<char> format)
    {
        if (text.StartsWith(Plain))
        {
            var isPlain = Split(text[Plain.Length..], '@', out format, out var plain);
            return (isPlain ? SourceText.Unescape(plain) : null, PlainAllowed);
        }
        if (text.StartsWith(Encrypted))
        {
            var isEncrypted = Split(text[Encrypted.Length..], '.', out format, out var encrypted);
            return (isEncrypted ? Decrypt(encrypted, rules) : null, EncryptedAllowed);
        }
        var isEncoded = Split(text, '.', out format, out var encoded);
        return (isEncoded ? SourceText.FromBase64(encoded) : null, EncodedAllowed);
    }

    private static string? Decrypt(ReadOnlySpan<char> text, PictureUrlRules rules) =>
        SourceText.BytesFromBase64(text) is { } bytes ? rules.SourceKey?.Decrypt(bytes) : null;

    private static string Whole(string source, PictureUrlRules rules)
    {
        foreach (var replacement in rules.Replacements)
        {
            source = replacement.Apply(source);
        }
        return source.StartsWith(rules.BaseUrl, StringComparison.Ordinal) ? source : rules.BaseUrl + source;
    }

    // A scheme, something behind it, and no control characters.
    private static bool IsWhole(string source)
    {
        var scheme = source.IndexOf("://", StringComparison.Ordinal);
        return scheme > 0 && scheme + 3 < source.Length
            && !source.AsSpan(0, scheme).ContainsAnyExcept(SourceText.SchemeLetters)
            && !source.AsSpan().ContainsAnyInRange('\0', '\u001f') && !source.Contains('\u007f');
    }

    // False: there are two formats.
    private static bool Split(
        ReadOnlySpan<char> text, char mark, out ReadOnlySpan<char> format, out ReadOnlySpan<char> url)
    {
        var at = text.IndexOf(mark);
        format = at < 0 ? [] : text[(at + 1)..];
        url = at < 0 ? text : text[..at];
        return !format.Contains(mark);
    }
}
