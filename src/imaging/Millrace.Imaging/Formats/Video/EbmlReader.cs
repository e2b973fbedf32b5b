using System.Numerics;

namespace Millrace.Imaging.Formats.Video;

/// <summary>Enumerates the elements at one level of an EBML document (RFC 8794).</summary>
internal ref struct EbmlReader(ReadOnlySpan<byte> bytes)
{
    /// <summary>The maximum length of an element's ID and size.</summary>
    public const int HeaderBytesMax = 12;

    /// <summary>The size of an element that a live recording leaves open.</summary>
    public const long Unknown = 1L << 50;

    private ReadOnlySpan<byte> _rest = bytes;

    /// <summary>Returns the ID, the length of the header and the size of the body, or null if it is invalid.</summary>
    public static (long Id, int Length, long Size)? ReadHeader(ReadOnlySpan<byte> bytes)
    {
        var (_, idLength) = ReadVariable(bytes);
        var (size, sizeLength) = ReadVariable(bytes[idLength..]);
        if (idLength is 0 or > 4 || sizeLength == 0) return null;
        var isKnown = size != (1L << (7 * sizeLength)) - 1;
        return (ToNumber(bytes[..idLength]), idLength + sizeLength, isKnown ? Math.Min(size, Unknown) : Unknown);
    }

    /// <summary>Reads a number whose leading zero bits give its length. The length is 0 if it is invalid.</summary>
    public static (long Value, int Length) ReadVariable(ReadOnlySpan<byte> bytes)
    {
        var length = bytes is [not 0 and var first, ..] ? BitOperations.LeadingZeroCount((uint)first) - 23 : 0;
        if (length == 0 || length > bytes.Length) return default;
        var value = bytes[0] & (0xFFL >> length);
        foreach (var part in bytes[1..length]) value = (value << 8) | part;
        return (value, length);
    }

    public static long ToNumber(ReadOnlySpan<byte> body)
    {
        var value = 0L;
        foreach (var part in body[..Math.Min(body.Length, sizeof(long))])
            value = VideoFile.Limit(((ulong)value << 8) | part);
        return value;
    }

    /// <summary>Returns the body of a nested element, or an empty span.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> elements, params ReadOnlySpan<long> path)
    {
        foreach (var id in path) new EbmlReader(elements).TryReadNext(id, out elements);
        return elements;
    }

    /// <summary>Returns the value of a nested integer element, or 0.</summary>
    public static long FindNumber(ReadOnlySpan<byte> elements, params ReadOnlySpan<long> path) =>
        ToNumber(Find(elements, path));

    /// <summary>Advances to the next element with an ID.</summary>
    public bool TryReadNext(long id, out ReadOnlySpan<byte> body)
    {
        while (ReadHeader(_rest) is var (found, length, size))
        {
            body = new ByteReader(_rest).Slice(length, size);
            _rest = _rest[(length + body.Length)..];
            if (found == id) return true;
        }
        body = [];
        return false;
    }
}
