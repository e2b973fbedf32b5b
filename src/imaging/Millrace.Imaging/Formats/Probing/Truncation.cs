using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>
/// Finds out from the structure of a file whether it ends within a later frame or page. Decoders accept such a file,
/// because its first images are complete.
/// </summary>
public static class Truncation
{
    private const int PartsMax = 4 * ImageHeader.FramesCap;
    private const byte GifTrailer = 0x3B;

    /// <summary>Returns whether a probed file is incomplete. Returns false if only a decoder can tell.</summary>
    public static bool IsCertain(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        ImageFormat.Gif => EndsInGifBlock(bytes),
        ImageFormat.Tiff => TiffDirectory.IsAnyTruncated(TiffDirectory.Open(bytes)),
        ImageFormat.Ico => LacksIcon(bytes),
        // Each update of a PDF appends objects and another end marker.
        ImageFormat.Pdf => bytes.LastIndexOf("%%EOF"u8) < bytes.LastIndexOf(" 0 obj"u8),
        ImageFormat.Jxl or ImageFormat.Avif or ImageFormat.Heic or ImageFormat.Mp4 or ImageFormat.Mov =>
            EndsInMediaBox(bytes),
        ImageFormat.Webm or ImageFormat.Matroska => EndsInSegment(bytes),
        _ => false,
    };

    // Some encoders omit the trailer, or the terminator of the last block.
    private static bool EndsInGifBlock(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        long position = GifHeader.ScreenEnd + GifHeader.PaletteSize(reader, GifHeader.ScreenFlags);
        while (reader.TryByte(position, out var kind))
        {
            if (kind is not (GifHeader.Image or GifHeader.Extension)) return false;
            position = GifHeader.SkipBlock(reader, position, kind == GifHeader.Image);
        }
        var endsWithTerminator = position == bytes.Length && bytes[^1] == 0;

        // Without a terminator, the trailer has been read as the length of further data.
        var endsWithTrailer = position == bytes.Length + GifTrailer && bytes[^1] == GifTrailer;
        return !endsWithTerminator && !endsWithTrailer;
    }

    // The sizes in an icon's directory are often wrong, so only the offsets count.
    private static bool LacksIcon(ReadOnlySpan<byte> bytes)
    {
        const int FirstOffsetAt = 18;
        const int EntryBytes = 16;
        var reader = new ByteReader(bytes, littleEndian: true);
        reader.TryUInt16(4, out var count);
        for (var i = 0; i < count; i++)
        {
            if (reader.TryUInt32(FirstOffsetAt + (i * EntryBytes), out var offset) && offset >= bytes.Length)
                return true;
        }
        return false;
    }

    // Cameras append data that is not a box, so other boxes prove nothing.
    private static bool EndsInMediaBox(ReadOnlySpan<byte> bytes)
    {
        var boxes = new BoxReader(bytes, PartsMax);
        while (boxes.TryReadNext(out var box))
        {
            if (boxes.Position <= bytes.Length) continue;
            return box.Is("mdat"u8) || box.Is("moov"u8) || box.Is("jxlc"u8) || box.Is("jxlp"u8);
        }
        return false;
    }

    // The segment follows the header. A live recording does not state the segment's size.
    private static bool EndsInSegment(ReadOnlySpan<byte> bytes)
    {
        if (EbmlReader.ReadHeader(bytes) is not { } header) return false;
        var rest = new ByteReader(bytes).From(header.Length + header.Size);
        if (EbmlReader.ReadHeader(rest) is not { Size: not EbmlReader.Unknown } segment) return false;
        return segment.Length + segment.Size > rest.Length;
    }
}
