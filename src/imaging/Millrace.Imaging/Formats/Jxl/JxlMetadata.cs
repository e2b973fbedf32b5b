using System.IO.Compression;

namespace Millrace.Imaging.Formats.Jxl;

/// <summary>
/// Reads metadata boxes from a JPEG XL container (ISO/IEC 18181-2), including Brotli-compressed boxes.
/// </summary>
public static class JxlMetadata
{
    private const int BoxesCap = 1024;
    private const int KindBytes = 4;
    private const int BytesMax = 4 * 1024 * 1024;

    /// <summary>
    /// Returns the content of the first box of the given type, or null if it is missing or too large.
    /// </summary>
    /// <param name="kind">The four-character box type: <c>Exif</c>, or <c>xml</c> followed by a space.</param>
    public static byte[]? Find(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> kind)
    {
        // A bare codestream has no boxes.
        if (bytes is [0xFF, ..]) return null;
        var walk = new BoxReader(bytes, BoxesCap);
        while (walk.TryReadNext(out var box))
        {
            if (box.Is(kind)) return box.Body.Length <= BytesMax ? box.Body.ToArray() : null;
            if (box.Is("brob"u8) && box.Body.StartsWith(kind)) return Decompress(box.Body[KindBytes..]);
        }
        return null;
    }

    private static byte[]? Decompress(ReadOnlySpan<byte> packed)
    {
        var content = new byte[BytesMax];
        return BrotliDecoder.TryDecompress(packed, content, out var length) ? content[..length] : null;
    }
}
