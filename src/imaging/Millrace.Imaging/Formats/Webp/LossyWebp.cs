namespace Millrace.Imaging.Formats.Webp;

/// <summary>The chunks of a lossy WebP without alpha or animation. An absent chunk is empty.</summary>
/// <param name="Frame">The VP8 key frame.</param>
public sealed record LossyWebp(
    ReadOnlyMemory<byte> Frame, ReadOnlyMemory<byte> Profile, ReadOnlyMemory<byte> Exif, ReadOnlyMemory<byte> Xmp)
{
    private const int FirstChunk = 12;
    private const int ChunkHeader = 8;
    private const int ExtendedBytes = 10;

    // The optional chunks, and their flags in the VP8X chunk.
    private const int ProfileFlag = 0x20;
    private const int ExifFlag = 0x08;
    private const int XmpFlag = 0x04;

    /// <summary>Returns null unless the file has exactly the chunks that it declares, in the standard order.</summary>
    public static LossyWebp? Read(ReadOnlyMemory<byte> file)
    {
        if (!new ByteReader(file.Span, littleEndian: true).TryUInt32(4, out var size)) return null;
        if (size != file.Length - ChunkHeader || file.Length < FirstChunk) return null;
        var rest = file[FirstChunk..];
        var flags = Take(ref rest, "VP8X"u8) is { IsEmpty: false } extended
            ? extended.Length == ExtendedBytes ? extended.Span[0] : -1
            : 0;
        var profile = Take(ref rest, "ICCP"u8);
        var webp = new LossyWebp(Take(ref rest, "VP8 "u8), profile, Take(ref rest, "EXIF"u8), Take(ref rest, "XMP "u8));
        return rest.IsEmpty && !webp.Frame.IsEmpty && flags == webp.GetFlags() ? webp : null;
    }

    /// <summary>Returns whether the frame is a key frame with the dimensions that the file declares.</summary>
    public bool HasFrameOf(ImageHeader header) =>
        Frame.Span is [var tag, _, _, 0x9D, 0x01, 0x2A, var left, var right, var top, var bottom, ..] && (tag & 1) == 0
        && (left | (right << 8), top | (bottom << 8)) == (header.Width, header.Height);

    private int GetFlags() =>
        (Profile.IsEmpty ? 0 : ProfileFlag) | (Exif.IsEmpty ? 0 : ExifFlag) | (Xmp.IsEmpty ? 0 : XmpFlag);

    // Returns the body of the next chunk and moves past it, if the chunk has the given name and is complete.
    private static ReadOnlyMemory<byte> Take(ref ReadOnlyMemory<byte> rest, ReadOnlySpan<byte> name)
    {
        var reader = new ByteReader(rest.Span, littleEndian: true);
        if (!reader.MatchesAt(0, name) || !reader.TryUInt32(4, out var size)) return default;
        var end = ChunkHeader + (long)size + (size & 1);
        if (size == 0 || end > rest.Length) return default;
        var body = rest.Slice(ChunkHeader, (int)size);
        rest = rest[(int)end..];
        return body;
    }
}
