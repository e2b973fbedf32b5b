using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Svg.Css;
using Millrace.Imaging.Transforms;

namespace Millrace.Imaging.Svg;

/// <summary>Reads and writes the <c>data:</c> URLs of embedded images.</summary>
public static partial class DataUrl
{
    public static bool Matches(string url) => CssText.IsData(url.AsSpan().TrimStart());

    /// <summary>
    /// Returns the content, which is empty if the URL is malformed. Like a browser, the caller must detect the format
    /// from the content, because the declared media type is often wrong.
    /// </summary>
    public static byte[] Decode(string url)
    {
        var comma = url.IndexOf(',');
        if (comma < 0) return [];
        // The URL decoder would turn a plus sign into a space.
        var escaped = Encoding.UTF8.GetBytes(url[(comma + 1)..].Replace("+", "%2B", StringComparison.Ordinal));
        var content = WebUtility.UrlDecodeToBytes(escaped, 0, escaped.Length);
        var isBase64 = url.AsSpan(0, comma).TrimEnd().EndsWith("base64", StringComparison.OrdinalIgnoreCase);
        return isBase64 ? DecodeBase64(content) : content;
    }

    public static string Encode(ReadOnlySpan<byte> content, ImageFormat format) =>
        $"data:{format.MediaType()};base64,{Convert.ToBase64String(content)}";

    /// <summary>Erases the private metadata of the images in sanitized CSS. Fonts are left unchanged.</summary>
    internal static string EraseMetadataInCss(string css) => UrlInCss().Replace(css, url =>
    {
        // Sanitized CSS escapes only punctuation.
        var content = Decode(url.Value.Replace("\\", "", StringComparison.Ordinal));
        if (HeaderProbe.DetectFormat(content) is null or ImageFormat.Svg) return url.Value;
        MetadataEraser.Erase(content, MetadataPolicy.Copyright);
        return $"{url.Groups["type"].Value};base64,{Convert.ToBase64String(content)}";
    });

    [GeneratedRegex("""(?<=\(\s*["']?)(?<type>data:[a-z0-9/.-]*);[^"'()]*""", RegexOptions.IgnoreCase)]
    private static partial Regex UrlInCss();

    // Only the URL variant of the Base64 decoder accepts missing padding.
    private static byte[] DecodeBase64(Span<byte> text)
    {
        text.Replace((byte)'+', (byte)'-');
        text.Replace((byte)'/', (byte)'_');
        return Base64Url.IsValid(text) ? text[..Base64Url.DecodeFromUtf8InPlace(text)].ToArray() : [];
    }
}
