using System.Text;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Gif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Info;

/// <summary>
/// Compares the metadata of a result with that of its source. A kernel keeps only Exif, XMP and IPTC, and not in every
/// format, so comments and other programs' blocks are copied here. The files can be damaged.
/// </summary>
public static class MetadataItems
{
    private const int ExamplesMax = 3;
    private const int PngHeaderEnd = 33;
    private const int GifLoopBytes = 19;
    private const byte JpegApp0 = 0xE0;
    private const byte JpegScan = 0xDA;
    private const byte JpegComment = 0xFE;
    private const ushort SoftwareTag = 305;
    private const ushort FirstPrivateTag = 0x8000;
    private const ushort ExifTag = 0x8769;
    private const ushort ProfileTag = 0x8773;
    private const ushort GpsTag = 0x8825;

    /// <summary>Returns the result with all metadata of the source, or names what it cannot have.</summary>
    public static Result<byte[], string> CopyMissing(
        ReadOnlySpan<byte> source, ImageFormat sourceFormat, ReadOnlySpan<byte> result, ImageFormat format)
    {
        var present = List(result, format).Select(item => item.Name).ToHashSet();
        var missing = List(source, sourceFormat).FindAll(item => !present.Contains(item.Name));
        var lost = missing.Where(item => item.Block is null || format != sourceFormat).Select(item => item.Name)
            .Distinct().ToList();
        if (lost.Count > ExamplesMax) return $"{lost.Count} items of metadata, such as {lost[0]}";
        if (lost.Count > 0) return $"metadata ({string.Join(", ", lost)})";
        if (missing.Count == 0) return result.ToArray();
        var position = FindInsertionPoint(result, format);
        return (byte[])[.. result[..position], .. missing.SelectMany(item => item.Block!), .. result[position..]];
    }

    private static int FindInsertionPoint(ReadOnlySpan<byte> file, ImageFormat format)
    {
        if (format == ImageFormat.Png) return PngHeaderEnd;
        if (format == ImageFormat.Jpeg)
        {
            // JFIF and Exif must come first.
            var next = ListSegments(file).First(each => each.Code is not (JpegApp0 or JpegSegments.App1));
            return next.Range.Start.Value;
        }

        // The loop count of a GIF must come first.
        var start = GetGifHeaderEnd(new(file));
        return new ByteReader(file).MatchesAt(start + 3, "NETSCAPE2.0"u8) ? start + GifLoopBytes : start;
    }

    private static List<Item> List(ReadOnlySpan<byte> file, ImageFormat format)
    {
        List<Item> items = format switch
        {
            ImageFormat.Jpeg => ListJpeg(file),
            ImageFormat.Png => ListPng(file),
            ImageFormat.Gif => ListGif(file),
            _ => [],
        };
        if (file is [(byte)'I', _, 43, 0, ..] or [(byte)'M', _, 0, 43, ..]) return [new("the tags of a BigTIFF file")];
        items.AddRange(ListFields(TiffDirectory.OpenExif(FindExif(file, format))));

        // The XMP of a PNG is one of its texts, which can be compressed.
        if (format != ImageFormat.Png && file.IndexOf("<rdf:RDF"u8) >= 0) items.Add(new("XMP"));
        return items;
    }

    private static ReadOnlySpan<byte> FindExif(ReadOnlySpan<byte> file, ImageFormat format)
    {
        if (format == ImageFormat.Tiff) return file;
        if (format == ImageFormat.Jpeg) return JpegSegments.Find(file, JpegSegments.App1, TiffDirectory.ExifName);
        var start = file.IndexOf("II*\0\b\0\0\0"u8);
        if (start < 0) start = file.IndexOf("MM\0*\0\0\0\b"u8);
        return new ByteReader(file).From(start);
    }

    // Lists the fields that describe the picture, as opposed to its encoding.
    private static List<Item> ListFields(ByteReader tiff)
    {
        List<Item> items = [];
        HashSet<ushort> seen = [];
        foreach (var entry in new TiffEntries(tiff, TiffDirectory.ReadFirst(tiff)))
        {
            if (!seen.Add(entry.Tag) || entry.Tag is SoftwareTag or ProfileTag) continue;
            if (entry.Tag is ExifTag or GpsTag)
            {
                var kind = entry.Tag == ExifTag ? "Exif" : "GPS";
                foreach (var field in new TiffEntries(tiff, entry.Read(tiff)))
                    items.Add(new($"{kind} tag 0x{field.Tag:X4}"));
            }
            else if (entry.Type == TiffEntry.Text || entry.Tag >= FirstPrivateTag)
            {
                items.Add(new($"TIFF tag 0x{entry.Tag:X4}"));
            }
        }
        return items;
    }

    private static List<Item> ListJpeg(ReadOnlySpan<byte> file)
    {
        List<Item> items = [];
        foreach (var (code, range) in ListSegments(file))
        {
            var body = file[range][JpegSegments.HeaderBytes..];
            if (code == JpegComment) items.Add(new("a comment", file[range].ToArray()));
            if (code is < JpegSegments.App1 or > 0xEF || IsWrittenByEncoder(body)) continue;

            // A copy of a preview or a depth map would show what the transform has cropped or blurred.
            var hasImage = body.IndexOf<byte>([0xFF, 0xD8, 0xFF]) >= 0 || body.StartsWith("http://ns.adobe.com/xmp/"u8);
            var name = $"the APP{code - JpegApp0} segment '{ReadName(body)}'";
            items.Add(new(name, hasImage ? null : file[range].ToArray()));
        }
        return items;
    }

    private static bool IsWrittenByEncoder(ReadOnlySpan<byte> body) =>
        body.StartsWith(TiffDirectory.ExifName) || body.StartsWith(JpegSegments.XmpName)
        || body.StartsWith("ICC_PROFILE\0"u8) || body.StartsWith("Adobe"u8) || body.StartsWith(JpegSegments.IndexName)
        || body.StartsWith(JpegSegments.GainMapName);

    private static List<(byte Code, Range Range)> ListSegments(ReadOnlySpan<byte> file)
    {
        List<(byte, Range)> segments = [];
        var reader = new ByteReader(file);
        for (var at = 2; reader.TryUInt16(at + 2, out var length) && file[at + 1] != JpegScan; at++)
        {
            // Decoders skip padding between segments.
            if (file[at] != 0xFF || file[at + 1] is 0 or 0xFF) continue;
            if (length < 2 || at + 2 + length > file.Length) break;
            segments.Add((file[at + 1], at..(at + 2 + length)));
            at += 1 + length;
        }
        return segments;
    }

    private static List<Item> ListPng(ReadOnlySpan<byte> file)
    {
        List<Item> items = [];
        foreach (var chunk in new PngChunks(file))
        {
            if (chunk.IsText) items.Add(new($"the text '{ReadName(chunk.Body)}'", chunk.Bytes.ToArray()));
        }
        return items;
    }

    private static List<Item> ListGif(ReadOnlySpan<byte> file)
    {
        List<Item> items = [];
        var reader = new ByteReader(file);
        long at = GetGifHeaderEnd(reader);
        while (reader.TryByte(at, out var kind) && kind is GifHeader.Extension or GifHeader.Image)
        {
            var start = at;
            at = GifHeader.SkipBlock(reader, start, kind == GifHeader.Image);
            var block = reader.Slice(start, at - start);
            if (block is [GifHeader.Extension, 0xFE, .., 0]) items.Add(new("a comment", block.ToArray()));
        }
        return items;
    }

    private static int GetGifHeaderEnd(ByteReader gif) =>
        GifHeader.ScreenEnd + GifHeader.PaletteSize(gif, GifHeader.ScreenFlags);

    // A block starts with its name. Control characters would reach the terminal.
    private static string ReadName(ReadOnlySpan<byte> body)
    {
        const int nameBytesMax = 79;
        var start = new ByteReader(body).Slice(0, nameBytesMax);
        var end = start.IndexOfAnyExceptInRange((byte)' ', (byte)'~');
        return Encoding.ASCII.GetString(end < 0 ? start : start[..end]);
    }

    /// <param name="Block">The bytes to insert into a file of the same format, or null if that is impossible.</param>
    private sealed record Item(string Name, byte[]? Block = null);
}
