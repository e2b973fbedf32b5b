using System.Text;
using System.Text.RegularExpressions;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites properties of XMP packets with spaces.</summary>
public static partial class XmpEraser
{
    /// <summary>Erases the selected elements and attributes in every packet that the data contains.</summary>
    /// <param name="selects">Receives a name as it is written, such as <c>exif:GPSLatitude</c>.</param>
    public static void Erase(Span<byte> data, Func<string, bool> selects)
    {
        while (data.Find(":RDF"u8) is >= 0 and var start)
        {
            // UTF-8 text contains neither of these bytes.
            var text = data[start..];
            if (text.IndexOfAny<byte>(0, 0xFF) is >= 0 and var binary) text = text[..binary];
            if (text.LastIndexOf(":RDF>"u8) is > 0 and var end) ErasePacket(text[..end], selects);
            data = data[(start + text.Length)..];
        }
    }

    // In Latin-1, the offsets of characters are those of the bytes.
    private static void ErasePacket(Span<byte> packet, Func<string, bool> selects)
    {
        var text = Encoding.Latin1.GetString(packet);
        for (var end = 0; Property().Match(text, end) is { Success: true } property;)
        {
            var name = property.Groups["name"].Value;
            end = property.Index + property.Length;
            if (name.StartsWith("xmlns", StringComparison.Ordinal) || !selects(name)) continue;
            if (text[property.Index] == '<') end = FindEndOfElement(text, end, name);
            packet[property.Index..end].Fill((byte)' ');
        }
    }

    private static int FindEndOfElement(string text, int start, string name)
    {
        var closing = text.IndexOf('>', start) is > 0 and var at && text[at - 1] == '/' ? "/>" : $"</{name}>";
        return text.IndexOf(closing, start, StringComparison.Ordinal) is >= 0 and var end
            ? end + closing.Length
            : text.Length;
    }

    [GeneratedRegex("""<(?<name>[\w:.-]+)|\s(?<name>[\w:.-]+)\s*=\s*(?:"[^"<]*"|'[^'<]*')""")]
    private static partial Regex Property();
}
