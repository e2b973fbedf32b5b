using System.Buffers.Text;
using System.Text;
using System.Text.RegularExpressions;

namespace Millrace.Management.Store;

/// <summary>Removes the parts of URLs that can hold a credential: the user information, query and fragment.</summary>
internal static partial class AuditUrls
{
    /// <summary>Redacts a value that is one URL. Unlike a URL within a text, it can contain spaces.</summary>
    public static string? RedactUrl(string? url) =>
        url is null ? null : UserInformation().Replace(url.Split('?', '#')[0], "://");

    /// <summary>Redacts every URL in a text.</summary>
    public static string? RedactText(string? text) =>
        text is null ? null : UrlInText().Replace(text, url => RedactUrl(url.Value)!);

    /// <summary>Redacts the URLs that a preset's options have in Base64, such as that of a watermark.</summary>
    public static string RedactPreset(string preset) =>
        Base64Argument().Replace(preset, argument => RedactBase64(argument.Value));

    private static string RedactBase64(string argument)
    {
        var bytes = new byte[argument.Length];
        Base64Url.DecodeFromChars(argument, bytes, out _, out var length);
        var decoded = Encoding.UTF8.GetString(bytes, 0, length);
        if (!decoded.Contains("://", StringComparison.Ordinal)) return argument;
        return Base64Url.EncodeToString(Encoding.UTF8.GetBytes(RedactUrl(decoded)!));
    }

    [GeneratedRegex("://[^/]*@")]
    private static partial Regex UserInformation();

    // Punctuation at the end belongs to the surrounding text.
    [GeneratedRegex("""://[^\s"]*[^\s",;:]""")]
    private static partial Regex UrlInText();

    [GeneratedRegex("[A-Za-z0-9_-]+=*")]
    private static partial Regex Base64Argument();
}
