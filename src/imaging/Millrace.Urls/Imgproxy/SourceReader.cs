using Millrace.Imaging.Text;
using Millrace.Urls.Signing;

namespace Millrace.Urls.Imgproxy;

/// <summary>Parses the last part of an image URL: the source URL and its optional format suffix.</summary>
internal static class SourceReader
{
    private const string Plain = SignedPath.Plain + "/";
    private const string Encrypted = "enc/";
    private const string NextPipeline = "-/";

    private const string PlainAllowed =
        "plain/ followed by a percent-encoded URL and an optional @FORMAT suffix";

    private const string EncodedAllowed =
        "a URL in URL-safe Base64 with an optional .FORMAT suffix, or plain/ followed by the URL";

    private const string EncryptedAllowed = "enc/ followed by a URL encrypted with this server's key";

    private const string OnePipelineAllowed = "one list of options, because chained pipelines (/-/) are not supported";

    private const string AbsoluteUrlAllowed = "an absolute URL without control characters";

    /// <summary>Parses the source URL. <paramref name="format"/> is empty if there is no format suffix.</summary>
    public static ImageUrlError? Read(
        ReadOnlySpan<char> text, ImageUrlRules rules, out string source, out ReadOnlySpan<char> format)
    {
        var (decoded, allowed) = Decode(text, rules, out format);
        source = string.IsNullOrEmpty(decoded) ? "" : ApplyRules(decoded, rules);
        if (IsAbsoluteUrl(source)) return null;
        // Return the same error for every failure of an encrypted URL. Distinct errors would create a padding oracle.
        if (IsEncrypted(text)) return ImageUrlError.Create("enc", text, EncryptedAllowed);
        if (text.StartsWith(NextPipeline)) return ImageUrlError.Create("source", text, OnePipelineAllowed);
        // Report the URL as the client wrote it, so that the server's base URL and replacements stay private.
        return source.Length == 0
            ? ImageUrlError.Create("source", text, allowed)
            : ImageUrlError.Create("source", decoded, AbsoluteUrlAllowed);
    }

    public static bool IsEncrypted(ReadOnlySpan<char> text) => text.StartsWith(Encrypted);

    private static (string? Source, string Allowed) Decode(
        ReadOnlySpan<char> text, ImageUrlRules rules, out ReadOnlySpan<char> format)
    {
        if (text.StartsWith(Plain))
        {
            var isPlain = Split(text[Plain.Length..], '@', out format, out var plain);
            return (isPlain ? PercentEncoding.Decode(plain) : null, PlainAllowed);
        }
        if (IsEncrypted(text))
        {
            var ciphertext = RemoveFileName(text[Encrypted.Length..], rules);
            var isEncrypted = Split(ciphertext, '.', out format, out var encrypted);
            return (isEncrypted ? Decrypt(encrypted, rules) : null, EncryptedAllowed);
        }
        var isEncoded = Split(RemoveFileName(text, rules), '.', out format, out var encoded);
        return (isEncoded ? SourceDecoder.FromBase64(encoded) : null, EncodedAllowed);
    }

    private static ReadOnlySpan<char> RemoveFileName(ReadOnlySpan<char> text, ImageUrlRules rules) =>
        rules.Base64IncludesFileName && text.LastIndexOf('/') is >= 0 and var slash ? text[..slash] : text;

    private static string? Decrypt(ReadOnlySpan<char> text, ImageUrlRules rules) =>
        SourceDecoder.BytesFromBase64(text) is { } bytes ? rules.SourceKey?.Decrypt(bytes) : null;

    private static string ApplyRules(string source, ImageUrlRules rules)
    {
        foreach (var replacement in rules.Replacements)
        {
            source = replacement.Apply(source);
        }
        return source.StartsWith(rules.BaseUrl, StringComparison.Ordinal) ? source : rules.BaseUrl + source;
    }

    // A valid source URL has a scheme, a non-empty remainder and no control characters.
    private static bool IsAbsoluteUrl(string source)
    {
        var scheme = source.IndexOf("://", StringComparison.Ordinal);
        return scheme > 0 && scheme + 3 < source.Length
            && !source.AsSpan(0, scheme).ContainsAnyExcept(SourceDecoder.SchemeCharacters)
            && !source.AsSpan().ContainsAnyInRange('\0', '\u001f') && !source.Contains('\u007f');
    }

    // Returns false if the format separator occurs more than once.
    private static bool Split(
        ReadOnlySpan<char> text, char mark, out ReadOnlySpan<char> format, out ReadOnlySpan<char> url)
    {
        var at = text.IndexOf(mark);
        format = at < 0 ? [] : text[(at + 1)..];
        url = at < 0 ? text : text[..at];
        return !format.Contains(mark);
    }
}
