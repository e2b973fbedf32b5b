namespace Millrace.Imaging.Formats.Svg;

/// <summary>Finds the root element of an SVG or SVGZ file, and reads its <see cref="SvgSize"/>.</summary>
internal static class SvgHeader
{
    // The number of bytes to search for the root element. SVG editors can write long comments and entity declarations
    // before it.
    private const int Window = 64 * 1024;

    // The start and end delimiters of the constructs that can precede the root element.
    private static readonly (string Start, string End)[] Prolog = [("<!--", "-->"), ("<?", "?>"), ("<!", ">")];

    // A tag or a byte order mark.
    private static ReadOnlySpan<byte> FirstBytes => [(byte)'<', 0xEF, 0xFE, 0xFF];

    /// <summary>Returns whether the root element is <c>svg</c>.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) => FindRootAttributes(bytes) is not null;

    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var size = ReadSize(bytes);
        return ImageHeader.Create(ImageFormat.Svg, size.PixelWidth, size.PixelHeight);
    }

    public static SvgSize ReadSize(ReadOnlySpan<byte> bytes)
    {
        var root = FindRootAttributes(bytes) ?? "";
        return SvgSize.FromRoot(name => GetAttribute(root, name));
    }

    /// <summary>
    /// Returns the text after the name of the root element, or null if the root element is not <c>svg</c>.
    /// </summary>
    private static string? FindRootAttributes(ReadOnlySpan<byte> bytes)
    {
        if (Gzip.Matches(bytes)) bytes = Gzip.Inflate(bytes[..Math.Min(bytes.Length, Window)], Window);
        var start = bytes.IndexOfAnyExcept(" \t\r\n"u8);
        if (start < 0 || !FirstBytes.Contains(bytes[start])) return null;
        using var window = new StreamReader(new MemoryStream(bytes[..Math.Min(bytes.Length, Window)].ToArray()));
        var rest = window.ReadToEnd().AsSpan().TrimStart();
        while (MeasurePrologItem(rest) is > 0 and var length) rest = rest[length..].TrimStart();
        var text = rest.ToString();
        var name = text.IndexOfAny([' ', '\t', '\r', '\n', '/', '>']);
        if (name < 0 || text[0] != '<') return null;
        var local = text[(text[..name].LastIndexOf(':') is > 0 and var colon ? colon + 1 : 1)..name];
        return local.Equals("svg", StringComparison.OrdinalIgnoreCase) ? text[name..] : null;
    }

    // Returns 0 if the text does not start with a prolog item, and the whole length if the item does not end.
    private static int MeasurePrologItem(ReadOnlySpan<char> text)
    {
        foreach (var (start, end) in Prolog)
        {
            if (!text.StartsWith(start, StringComparison.Ordinal)) continue;
            // A document type declaration can contain entity declarations in square brackets.
            var from = start == "<!" && text.IndexOfAny('[', '>') is >= 0 and var first && text[first] == '['
                ? text.IndexOf(']')
                : 0;
            var stop = from < 0 ? -1 : text[from..].IndexOf(end, StringComparison.Ordinal);
            return stop < 0 ? text.Length : from + stop + end.Length;
        }
        return 0;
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
}
