namespace Millrace.Imaging.Formats.Jpeg;

/// <summary>Finds and builds the application segments of a JPEG file, which contain its metadata.</summary>
public static class JpegSegments
{
    public const byte App1 = 0xE1;
    public const byte App2 = 0xE2;

    /// <summary>The length of the marker and the length field, which precede the body.</summary>
    public const int HeaderBytes = 4;

    private const int SegmentsCap = 1024;
    private const int BodyBytesMax = ushort.MaxValue - 2;

    public static ReadOnlySpan<byte> XmpName => "http://ns.adobe.com/xap/1.0/\0"u8;

    /// <summary>The name of the segment that lists the images of a multi-picture file.</summary>
    public static ReadOnlySpan<byte> IndexName => "MPF\0"u8;

    /// <summary>The name of the segment that describes a gain map according to ISO 21496-1.</summary>
    public static ReadOnlySpan<byte> GainMapName => "urn:iso:std:iso:ts:21496:-1\0"u8;

    /// <summary>Returns the body of the first segment that starts with a name, or an empty span.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> bytes, byte code, ReadOnlySpan<byte> name)
    {
        var reader = new ByteReader(bytes);
        var position = 2;
        for (var i = 0; i < SegmentsCap && JpegHeader.NextMarker(bytes, ref position) is { } marker; i++)
        {
            if (JpegHeader.IsStandaloneMarker(marker)) continue;
            if (marker == JpegHeader.StartOfScan || !reader.TryUInt16(position, out var length)) break;
            var body = reader.Slice(position + 2, length - 2);
            if (marker == code && body.StartsWith(name)) return body;
            position += 2 + body.Length;
        }
        return [];
    }

    /// <summary>Returns the position of the height in the frame header of a file that has been probed.</summary>
    public static int FindHeight(ReadOnlySpan<byte> bytes)
    {
        var position = 2;
        while (JpegHeader.NextMarker(bytes, ref position) is { } marker && !JpegHeader.IsFrameHeader(marker))
        {
            if (!JpegHeader.IsStandaloneMarker(marker)) position = JpegHeader.SkipSegment(new(bytes), position);
        }
        // The height follows the segment's length and the sample precision.
        return position + 3;
    }

    /// <summary>Returns a complete segment, or an empty array if the content is null or does not fit.</summary>
    public static byte[] Build(byte code, ReadOnlySpan<byte> name, byte[]? content) =>
        name.Length + content?.Length is { } length and <= BodyBytesMax
            ? [0xFF, code, (byte)((length + 2) >> 8), (byte)(length + 2), .. name, .. content!]
            : [];
}
