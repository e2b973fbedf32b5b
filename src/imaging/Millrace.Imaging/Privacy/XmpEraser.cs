using System.Buffers;
using System.Text;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites properties of XMP packets with spaces, without allocating memory.</summary>
public static class XmpEraser
{
    // Only this many characters of a name are examined.
    private const int NameLengthMax = 256;

    private static readonly SearchValues<byte> NameEnds = SearchValues.Create(" \t\r\n<>/=\"'?!"u8);

    private static ReadOnlySpan<byte> Whitespace => " \t\r\n"u8;

    /// <summary>Erases the selected elements and attributes in every packet that the data contains.</summary>
    /// <param name="selects">Receives a name as it is written, such as <c>exif:GPSLatitude</c>.</param>
    public static void Erase(Span<byte> data, Func<ReadOnlySpan<char>, bool> selects)
    {
        var selector = new Selector(selects, stackalloc char[NameLengthMax]);
        while (data.Find(":RDF"u8) is >= 0 and var start)
        {
            // UTF-8 text contains neither of these bytes.
            var text = data[start..];
            if (text.IndexOfAny<byte>(0, 0xFF) is >= 0 and var binary) text = text[..binary];
            if (text.LastIndexOf(":RDF>"u8) is > 0 and var end) ErasePacket(text[..end], selector);
            data = data[(start + text.Length)..];
        }
    }

    private static void ErasePacket(Span<byte> text, Selector selector)
    {
        while (text.IndexOf((byte)'<') is >= 0 and var start)
        {
            text = text[start..];
            var name = ReadName(text[1..]);
            var end = 1 + name.Length;
            if (selector.Selects(name))
            {
                end = FindEndOfElement(text, name);
                text[..end].Fill((byte)' ');
            }
            else if (!name.IsEmpty)
            {
                EraseAttributes(text[end..], selector);
            }
            text = text[end..];
        }
    }

    private static void EraseAttributes(Span<byte> tag, Selector selector)
    {
        if (tag.IndexOf((byte)'<') is >= 0 and var next) tag = tag[..next];
        while (tag.IndexOfAny("\"'>"u8) is >= 0 and var open && tag[open] != '>')
        {
            var length = tag[(open + 1)..].IndexOf(tag[open]);
            if (length < 0) return;
            var attribute = tag[..(open + length + 2)];
            var name = ReadName(attribute.TrimStart(Whitespace));
            if (!name.StartsWith("xmlns"u8) && selector.Selects(name)) attribute.Fill((byte)' ');
            tag = tag[attribute.Length..];
        }
    }

    // An element can contain others of the same name.
    private static int FindEndOfElement(Span<byte> text, ReadOnlySpan<byte> name)
    {
        var (depth, end) = (0, 0);
        do
        {
            var start = text.Find("<"u8, end);
            if (start < 0) return text.Length;
            end = text.Find(">"u8, start) + 1;
            if (end == 0) return text.Length;
            var tag = text[(start + 1)..end];
            if (tag[0] == '/') depth -= ReadName(tag[1..]).SequenceEqual(name) ? 1 : 0;
            else if (!tag.EndsWith("/>"u8) && ReadName(tag).SequenceEqual(name)) depth++;
        }
        while (depth > 0);
        return end;
    }

    private static ReadOnlySpan<byte> ReadName(ReadOnlySpan<byte> text) =>
        text.IndexOfAny(NameEnds) is >= 0 and var end ? text[..end] : text;

    private readonly ref struct Selector(Func<ReadOnlySpan<char>, bool> selects, Span<char> buffer)
    {
        private readonly Span<char> _buffer = buffer;

        public bool Selects(ReadOnlySpan<byte> name)
        {
            var length = Encoding.Latin1.GetChars(name[..Math.Min(name.Length, _buffer.Length)], _buffer);
            return length > 0 && selects(_buffer[..length]);
        }
    }
}
