using System.Buffers.Binary;
using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Probing;

namespace Millrace.Imaging.Privacy;

/// <summary>
/// Copies only the parts of a file that hold its pixels and its animation. Metadata, profiles, unknown parts and
/// trailing data are left out.
/// </summary>
public static class BareImage
{
    private const int BoxesMax = 3;

    /// <summary>Returns null if the format is not supported, or if the file is irregular in any way.</summary>
    /// <param name="format">The format that <see cref="HeaderProbe"/> has found.</param>
    public static byte[]? Extract(ReadOnlySpan<byte> file, ImageFormat format)
    {
        var kept = new List<byte>();
        var isRegular = format switch
        {
            ImageFormat.Jpeg => CopyJpeg(file, kept),
            ImageFormat.Png => CopyPng(file, kept),
            ImageFormat.Gif => CopyGif(file, kept),
            ImageFormat.Webp => CopyWebp(file, kept),
            ImageFormat.Avif => CopyAvif(file, kept),
            _ => false,
        };
        return isRegular ? [.. kept] : null;
    }

    // Browsers show only 8-bit Huffman coding. Without its Adobe segment, a file must be YCbCr or grayscale.
    private static bool CopyJpeg(ReadOnlySpan<byte> file, List<byte> kept)
    {
        kept.AddRange(file[..2]);
        for (file = file[2..]; file is [0xFF, var marker, var high, var low, ..] && marker != JpegHeader.EndOfImage;)
        {
            var end = 2 + ((high << 8) | low);
            if (end < 4 || end > file.Length) return false;
            var body = file[4..end];
            var isUsable = marker switch
            {
                0xC0 or 0xC1 or 0xC2 =>
                    body is [8, _, _, _, _, 1, _, _, _] or [8, _, _, _, _, 3, 1, _, _, 2, _, _, 3, _, _],
                0xEE => !body.StartsWith("Adobe"u8) || body[^1] == 1,
                _ => marker is 0xC4 or 0xDA or 0xDB or 0xDD or (>= 0xE0 and <= 0xEF) or 0xFE,
            };
            if (!isUsable) return false;
            if (marker == JpegHeader.StartOfScan) end = FindScanEnd(file, end);
            if (marker < 0xE0) kept.AddRange(file[..end]);
            file = file[end..];
        }
        kept.AddRange([0xFF, JpegHeader.EndOfImage]);
        return file is [0xFF, JpegHeader.EndOfImage, ..];
    }

    private static int FindScanEnd(ReadOnlySpan<byte> file, int position)
    {
        while (JpegHeader.NextMarker(file, ref position) is { } marker)
        {
            if (!JpegHeader.IsStandaloneMarker(marker)) return position - 2;
        }
        return file.Length;
    }

    private static bool CopyPng(ReadOnlySpan<byte> file, List<byte> kept)
    {
        const int depthAt = 24;
        if (file.Length <= depthAt || file[depthAt] > 8) return false;
        kept.AddRange(file[..PngChunks.SignatureBytes]);
        foreach (var chunk in new PngChunks(file))
        {
            var kind = Encoding.Latin1.GetString(chunk.Kind);
            if (kind == "acTL") return false;
            if (kind is "IHDR" or "PLTE" or "tRNS" or "IDAT" or "IEND") kept.AddRange(chunk.Bytes);
            if (kind == "IEND") return chunk.Body.IsEmpty;
        }
        return false;
    }

    private static bool CopyGif(ReadOnlySpan<byte> file, List<byte> kept)
    {
        const int controlBytes = 8, loopBytes = 19;
        var reader = new ByteReader(file, littleEndian: true);
        long position = GifHeader.ScreenEnd + GifHeader.PaletteSize(reader, GifHeader.ScreenFlags);
        kept.AddRange(reader.Slice(0, position));
        for (var frames = 0; reader.TryByte(position, out var kind) && kind is GifHeader.Image or GifHeader.Extension;)
        {
            // Decoders disagree about an area that the first frame does not cover.
            if (kind == GifHeader.Image && frames++ == 0 && !GifHeader.CoversScreen(reader, position)) return false;
            var end = GifHeader.SkipBlock(reader, position, kind == GifHeader.Image);
            var block = reader.Slice(position, end - position);
            var isNeeded = kind == GifHeader.Image || block is [_, 0xF9, ..] and { Length: controlBytes }
                || (block is [_, 0xFF, ..] and { Length: loopBytes } && block[3..].StartsWith("NETSCAPE2.0"u8));
            if (isNeeded) kept.AddRange(block);
            position = end;
        }
        kept.AddRange(";"u8);
        return reader.MatchesAt(position, ";"u8);
    }

    private static bool CopyWebp(ReadOnlySpan<byte> file, List<byte> kept)
    {
        const int first = 12, header = 8, alphaAndAnimation = 0x12;
        var length = header + (long)BinaryPrimitives.ReadUInt32LittleEndian(file[4..]);
        if (length > file.Length || length < first) return false;
        kept.AddRange(file[..first]);
        for (file = file[first..(int)length]; file.Length > header;)
        {
            var end = header + ((BinaryPrimitives.ReadUInt32LittleEndian(file[4..]) + 1L) & ~1L);
            var kind = Encoding.Latin1.GetString(file[..4]);
            if (end > file.Length || end == header) return false;
            if (kind is "VP8X" or "VP8 " or "VP8L" or "ALPH" or "ANIM" or "ANMF") kept.AddRange(file[..(int)end]);
            if (kind == "VP8X") kept[^((int)end - header)] &= alphaAndAnimation;
            file = file[(int)end..];
        }
        for (var i = 0; i < sizeof(int); i++) kept[4 + i] = (byte)((kept.Count - header) >> (8 * i));
        return file.IsEmpty;
    }

    // Removing an item would move all others, so only a file without metadata is accepted.
    private static bool CopyAvif(ReadOnlySpan<byte> file, List<byte> kept)
    {
        var walk = new BoxReader(file, BoxesMax);
        while (walk.TryReadNext(out var box))
        {
            if (!box.Is("ftyp"u8) && !box.Is("meta"u8) && !box.Is("mdat"u8)) return false;
        }
        var pictures = HeifItems.FindIds(file, "av01"u8).Count + HeifItems.FindIds(file, "grid"u8).Count;
        kept.AddRange(file);
        return walk.Position == file.Length && HeifItems.FindBox(file, "iinf"u8).Count("infe"u8) == pictures;
    }
}
