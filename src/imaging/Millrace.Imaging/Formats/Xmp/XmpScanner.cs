using System.Buffers;
using System.Xml;

namespace Millrace.Imaging.Formats.Xmp;

/// <summary>
/// Enumerates the elements and attributes of every XMP packet in some data, in linear time and without allocating
/// memory. It accepts malformed XML. <see cref="XmpDocument"/> builds its tree from the same tags.
/// </summary>
/// <param name="data">A packet or a whole file. The caller may overwrite the current property with spaces.</param>
public ref struct XmpScanner(ReadOnlySpan<byte> data)
{
    private static readonly SearchValues<byte> NameEnds = SearchValues.Create(" \t\r\n<>/=\"'?!"u8);

    private readonly ReadOnlySpan<byte> _data = data;
    private int _position;
    private int _tagEnd;
    private int _packetEnd;
    private int _textEnd;
    private bool _isElement;

    /// <summary>The name as it is written, such as <c>exif:GPSLatitude</c>.</summary>
    public ReadOnlySpan<byte> Name { get; private set; }

    /// <summary>The position of an element's bracket, or of the white space before an attribute.</summary>
    public int Start { get; private set; }

    /// <summary>The position of an attribute's value, or of the text with which an element starts.</summary>
    public readonly Range Value
    {
        get
        {
            if (!_isElement) return (Start + _data[Start..].IndexOfAny("\"'"u8) + 1)..(_position - 1);
            return (IsEmptyElement ? _tagEnd : TextStart).._tagEnd;
        }
    }

    /// <summary>Whether the current tag also ends its element. Its attributes must have been read.</summary>
    internal readonly bool IsEmptyElement => _data[..TextStart].EndsWith("/>"u8);

    /// <summary>The data from the current tag onward.</summary>
    internal readonly ReadOnlySpan<byte> Markup => _data[Start.._packetEnd];

    /// <summary>The text between the current tag and the next one.</summary>
    internal readonly ReadOnlySpan<byte> Text => _data[TextStart.._tagEnd];

    private readonly int TextStart =>
        _data[_position.._tagEnd].IndexOf((byte)'>') is >= 0 and var bracket ? _position + bracket + 1 : _tagEnd;

    /// <summary>Creates a scanner for <see cref="TryReadTag"/>, which takes all of the data for one packet.</summary>
    internal static XmpScanner ForPacket(ReadOnlySpan<byte> packet) => new(packet) { _packetEnd = packet.Length };

    public bool MoveNext()
    {
        while (TryReadAttribute() || TryReadTag() || TryFindPacket())
        {
            var isDeclaration = !_isElement && Name.StartsWith("xmlns"u8);
            if (!Name.IsEmpty && !isDeclaration) return true;
        }
        return false;
    }

    /// <summary>Moves to the next tag. Only a start tag has a <see cref="Name"/>.</summary>
    internal bool TryReadTag()
    {
        Start = Find('<', _tagEnd);
        if (Start == _packetEnd) return false;
        _tagEnd = Find('<', Start + 1);
        Name = ReadName(_data[(Start + 1).._tagEnd]);
        (_position, _isElement) = (Start + 1 + Name.Length, true);
        return true;
    }

    /// <summary>Moves to the next attribute or namespace declaration of the current start tag.</summary>
    internal bool TryReadAttribute()
    {
        if (_isElement && Name.IsEmpty) return false;
        var tag = _data[_position.._tagEnd];
        var open = tag.IndexOfAny("\"'>"u8);
        if (open < 0 || tag[open] == '>') return false;
        var length = tag[(open + 1)..].IndexOf(tag[open]);
        if (length < 0) return false;
        Name = ReadName(tag.TrimStart(" \t\r\n"u8));
        (Start, _position, _isElement) = (_position, _position + open + length + 2, false);
        return true;
    }

    /// <summary>Extends the current tag to a terminator, as in a comment. Returns what is before that.</summary>
    internal ReadOnlySpan<byte> ReadUntil(ReadOnlySpan<byte> terminator)
    {
        var length = Markup.IndexOf(terminator);
        if (length < 0) throw new XmlException();
        _position = Start + length + terminator.Length - 1;
        _tagEnd = Find('<', _position);
        return Markup[..length];
    }

    /// <summary>Returns the end of the current property. This reads a whole element, so skip its content.</summary>
    public readonly int FindEnd()
    {
        if (!_isElement) return _position;
        // An element can contain others of the same name.
        var (depth, end) = (0, Start);
        do
        {
            var start = Find('<', end);
            end = Find('>', start) + 1;
            if (end > _packetEnd) return _packetEnd;
            var tag = _data[(start + 1)..end];
            if (tag[0] == '/') depth -= ReadName(tag[1..]).SequenceEqual(Name) ? 1 : 0;
            else if (!tag.EndsWith("/>"u8) && ReadName(tag).SequenceEqual(Name)) depth++;
        }
        while (depth > 0);
        return end;
    }

    private bool TryFindPacket()
    {
        var gap = _data[_textEnd..].IndexOf(":RDF"u8);
        if (gap < 0) return false;
        var start = _textEnd + gap;
        // UTF-8 text contains neither of these bytes.
        var text = _data[start..];
        if (text.IndexOfAny<byte>(0, 0xFF) is >= 0 and var binary) text = text[..binary];
        (_position, _tagEnd, _textEnd) = (start, start, start + text.Length);
        Name = [];
        _packetEnd = start + Math.Max(0, text.LastIndexOf(":RDF>"u8));
        return true;
    }

    // Returns the end of the packet if the character is missing.
    private readonly int Find(char character, int start) =>
        _data[start.._packetEnd].IndexOf((byte)character) is >= 0 and var gap ? start + gap : _packetEnd;

    private static ReadOnlySpan<byte> ReadName(ReadOnlySpan<byte> text) =>
        text.IndexOfAny(NameEnds) is >= 0 and var end ? text[..end] : text;
}
