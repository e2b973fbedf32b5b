using System.Buffers;

namespace Millrace.Imaging.Formats.Xmp;

/// <summary>
/// Enumerates the elements and attributes of every XMP packet in some data, in linear time and without allocating
/// memory. Unlike <see cref="XmpDocument"/>, it gives positions and accepts malformed XML.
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
            var bracket = _data[_position.._tagEnd].IndexOf((byte)'>');
            var isEmpty = bracket < 0 || _data[_position + bracket - 1] == '/';
            return (isEmpty ? _tagEnd : _position + bracket + 1).._tagEnd;
        }
    }

    public bool MoveNext()
    {
        while (!TryReadAttribute() && !TryReadElement())
        {
            if (!TryFindPacket()) return false;
        }
        return true;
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
        _packetEnd = start + Math.Max(0, text.LastIndexOf(":RDF>"u8));
        return true;
    }

    private bool TryReadElement()
    {
        for (Start = Find('<', _tagEnd); Start < _packetEnd; Start = _tagEnd)
        {
            _tagEnd = Find('<', Start + 1);
            Name = ReadName(_data[(Start + 1).._tagEnd]);
            (_position, _isElement) = (Start + 1 + Name.Length, true);
            if (!Name.IsEmpty) return true;
        }
        return false;
    }

    private bool TryReadAttribute()
    {
        while (true)
        {
            var tag = _data[_position.._tagEnd];
            var open = tag.IndexOfAny("\"'>"u8);
            if (open < 0 || tag[open] == '>') return false;
            var length = tag[(open + 1)..].IndexOf(tag[open]);
            if (length < 0) return false;
            Name = ReadName(tag.TrimStart(" \t\r\n"u8));
            (Start, _position, _isElement) = (_position, _position + open + length + 2, false);
            if (!Name.IsEmpty && !Name.StartsWith("xmlns"u8)) return true;
        }
    }

    // Returns the end of the packet if the character is missing.
    private readonly int Find(char character, int start) =>
        _data[start.._packetEnd].IndexOf((byte)character) is >= 0 and var gap ? start + gap : _packetEnd;

    private static ReadOnlySpan<byte> ReadName(ReadOnlySpan<byte> text) =>
        text.IndexOfAny(NameEnds) is >= 0 and var end ? text[..end] : text;
}
