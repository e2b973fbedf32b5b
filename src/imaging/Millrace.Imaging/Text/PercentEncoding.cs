namespace Millrace.Imaging.Text;

/// <summary>Strict percent-decoding (RFC 3986).</summary>
public static class PercentEncoding
{
    /// <summary>
    /// Decodes escapes once, and keeps a plus sign. Returns null if an escape is malformed or is not UTF-8.
    /// </summary>
    public static string? Decode(ReadOnlySpan<char> text)
    {
        var decoded = Uri.UnescapeDataString(text);
        // An invalid escape stays in the text, so it leaves a percent sign that was not written as %25.
        return decoded.AsSpan().Count('%') == text.Count("%25") ? decoded : null;
    }
}
