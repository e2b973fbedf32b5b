using System.IO.Compression;

namespace Millrace.Imaging.Formats;

/// <summary>What a JPEG XL in boxes says beside its pixels (ISO/IEC 18181-2), packed or not.</summary>
public static class JxlNotes
{
    private const int BoxesCap = 1024;
    private const int KindBytes = 4;
    private const int BytesMax = 4 * 1024 * 1024;

    /// <summary>The content of the first box of a kind; null when there is none, or it is too large.</summary>
    /// <param name="bytes">The whole encoded image.</param>
    /// <param name="kind">Four letters: <c>Exif</c>, or <c>xml</c> and a blank.</param>
    public static byte[]? Find(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> kind)
    {
        // A codestream alone has no boxes.
        if (bytes is [0xFF, ..]) return null;
        var walk = new BoxWalk(bytes, BoxesCap);
        while (walk.TryNext(out var box))
        {
            if (box.Is(kind)) return box.Body.Length <= BytesMax ? box.Body.ToArray() : null;
            if (box.Is("brob"u8) && box.Body.StartsWith(kind)) return Unpack(box.Body[KindBytes..]);
        }
        return null;
    }

    private static byte[]? Unpack(ReadOnlySpan<byte> packed)
    {
        var content = new byte[BytesMax];
        return BrotliDecoder.TryDecompress(packed, content, out var length) ? content[..length] : null;
    }
}
