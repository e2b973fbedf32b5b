using System.Globalization;
using System.Text;

namespace Millrace.Imaging.Formats;

/// <summary>
/// Reads the size of an SVG in CSS pixels from the root element. Uses the width and height attributes, or the viewBox
/// if they are missing or are percentages. The kernel determines the actual size before rendering.
/// </summary>
internal static class SvgHeader
{
    // The number of bytes to search for the root element. SVG editors can write long comments and entity declarations
    // before it.
    private const int Window = 64 * 1024;
    private const int DefaultWidth = 300;
    private const int DefaultHeight = 150;

    private static readonly (string Unit, double Pixels)[] Units =
    [
        ("px", 1), ("pt", 96 / 72.0), ("pc", 16), ("mm", 96 / 25.4), ("cm", 96 / 2.54), ("in", 96), ("em", 16),
        ("ex", 8), ("", 1),
    ];

    // The start and end delimiters of the constructs that can precede the root element.
    private static readonly (string Start, string End)[] Prolog = [("<!--", "-->"), ("<?", "?>"), ("<!", ">")];

    /// <summary>Returns whether the root element is <c>svg</c>.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) => FindRootAttributes(bytes) is not null;

    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var root = FindRootAttributes(bytes) ?? "";
        var box = GetAttribute(root, "viewBox").Split(
            [' ', ',', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        var (boxWidth, boxHeight) = box.Length == 4 ? (ParseNumber(box[2]), ParseNumber(box[3])) : (null, null);
        var (width, height) = (ParseLength(GetAttribute(root, "width")), ParseLength(GetAttribute(root, "height")));
        var ratio = boxWidth / boxHeight;
        return ProbeOutcome.Create(
            ImageFormat.Svg,
            ToDimension(width ?? (height * ratio) ?? boxWidth ?? DefaultWidth),
            ToDimension(height ?? (width / ratio) ?? boxHeight ?? DefaultHeight));
    }

    private static long ToDimension(double length) => (long)Math.Clamp(Math.Ceiling(length), 1, uint.MaxValue);

    /// <summary>
    /// Returns the text after the name of the root element, or null if the root element is not <c>svg</c>.
    /// </summary>
    private static string? FindRootAttributes(ReadOnlySpan<byte> bytes)
    {
        var start = bytes.IndexOfAnyExcept(" \t\r\n"u8);
        if (start < 0 || bytes[start] is not ((byte)'<' or 0xEF or 0xFE or 0xFF)) return null;
        var text = DecodeText(bytes[..Math.Min(bytes.Length, Window)]).TrimStart('\uFEFF').TrimStart();
        while (SkipPrologItem(text) is { } rest)
        {
            text = rest;
        }
        var name = text.IndexOfAny([' ', '\t', '\r', '\n', '/', '>']);
        if (name < 0 || text[0] != '<') return null;
        var local = text[(text[..name].LastIndexOf(':') is > 0 and var colon ? colon + 1 : 1)..name];
        return local.Equals("svg", StringComparison.OrdinalIgnoreCase) ? text[name..] : null;
    }

    private static string DecodeText(ReadOnlySpan<byte> window) => window switch
    {
        [0xFF, 0xFE, ..] => Encoding.Unicode.GetString(window),
        [0xFE, 0xFF, ..] => Encoding.BigEndianUnicode.GetString(window),
        _ => Encoding.UTF8.GetString(window),
    };

    private static string? SkipPrologItem(string text)
    {
        foreach (var (start, end) in Prolog)
        {
            if (!text.StartsWith(start, StringComparison.Ordinal)) continue;
            // A document type declaration can contain entity declarations in square brackets.
            var from = start == "<!" && text.IndexOfAny(['[', '>']) is >= 0 and var first && text[first] == '['
                ? text.IndexOf(']', first)
                : 0;
            var stop = from < 0 ? -1 : text.IndexOf(end, from, StringComparison.Ordinal);
            return stop < 0 ? "" : text[(stop + end.Length)..].TrimStart();
        }
        return null;
    }

    /// <summary>Returns the value of an attribute of the root element, or an empty string if it is missing.</summary>
    private static string GetAttribute(string tag, string name)
    {
        var at = 0;
        while (tag.IndexOfAny(['=', '>'], at) is >= 0 and var equals && tag[equals] == '=')
        {
            var open = tag.IndexOfAny(['"', '\''], equals);
            var close = open < 0 ? -1 : tag.IndexOf(tag[open], open + 1);
            if (close < 0) return "";
            if (tag.AsSpan(at, equals - at).Trim().SequenceEqual(name)) return tag[(open + 1)..close];
            at = close + 1;
        }
        return "";
    }

    /// <summary>Converts a length to pixels. Returns null if the value is missing, invalid or a percentage.</summary>
    private static double? ParseLength(string text)
    {
        var trimmed = text.Trim();
        foreach (var (unit, pixels) in Units)
        {
            if (trimmed.EndsWith(unit, StringComparison.OrdinalIgnoreCase))
                return ParseNumber(trimmed[..^unit.Length]) * pixels;
        }
        return null;
    }

    private static double? ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && number is > 0 and < uint.MaxValue ? number : null;
}
