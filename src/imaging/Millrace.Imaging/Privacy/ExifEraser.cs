using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Privacy;

/// <summary>Removes fields and previews from the directories of Exif data, TIFF and BigTIFF.</summary>
internal ref struct ExifEraser(TiffBlock block, MetadataParts parts)
{
    private const ushort SubfileType = 0x00FE;
    private const ushort StripOffsets = 0x0111;
    private const ushort StripLengths = 0x0117;
    private const ushort TileOffsets = 0x0144;
    private const ushort TileLengths = 0x0145;
    private const ushort Subdirectories = 0x014A;
    private const ushort JpegOffset = 0x0201;
    private const ushort JpegLength = 0x0202;
    private const ushort Iptc = 0x83BB;
    private const ushort ExifDirectory = 0x8769;
    private const ushort GpsDirectory = 0x8825;
    private const ushort MakerNote = 0x927C;
    private const int DepthMax = 2;

    private static readonly byte[][] Signatures =
        ["II*\0"u8.ToArray(), "MM\0*"u8.ToArray(), "II+\0\b\0\0\0"u8.ToArray(), "MM\0+\0\b\0\0"u8.ToArray()];

    private TiffBlock _block = block;

    public static void Erase(Span<byte> file, MetadataParts parts)
    {
        var remaining = 4L * file.Length;
        foreach (var signature in Signatures)
        {
            for (var at = file.Find(signature); at >= 0; at = file.Find(signature, at + 1))
            {
                // A cycle in one block must leave some of the budget for the others.
                var block = new TiffBlock(GetBlock(file, at), remaining / 2);
                var eraser = new ExifEraser(block, IsExif(file, at, block) ? parts : parts & MetadataParts.Location);
                eraser.VisitAll(isTiffFile: at == 0);
                remaining = (remaining / 2) + eraser._block.Budget;
            }
        }
    }

    // Editors leave wrong offsets and lengths behind, which must not reach the pixels that follow the block.
    private static Span<byte> GetBlock(Span<byte> file, int start)
    {
        var big = new ByteReader(file);
        var little = new ByteReader(file, littleEndian: true);
        long length = file.Length;
        if (big.MatchesAt(start - 10, [0xFF, 0xE1]) && big.TryUInt16(start - 8, out var jpeg)) length = jpeg - 8;
        if (big.MatchesAt(start - 4, "eXIf"u8) && big.TryUInt32(start - 8, out var png)) length = png;
        if (big.MatchesAt(start - 8, "EXIF"u8) && little.TryUInt32(start - 4, out var webp)) length = webp;
        return file.Within(start, Math.Clamp(length, 4, file.Length - start));
    }

    // The signature can also occur in pixels, and it begins the index of a JPEG's gain map (MPF).
    private static bool IsExif(Span<byte> file, int start, TiffBlock block)
    {
        var before = file[Math.Max(0, start - 8)..start];
        if (before.EndsWith("MPF\0"u8)) return false;
        var isLabeled = before.IndexOf("Exif"u8) >= 0 || before.StartsWith("EXIF"u8) || before.EndsWith("eXIf"u8);
        return start == 0 || isLabeled || TiffDirectory.ReadFirst(block.Reader) == 8;
    }

    // Most tags below 0x8000 describe the pixels of a TIFF file, and most of the others describe a photo.
    private static MetadataParts Classify(int tag) => tag switch
    {
        // The artist and the copyright.
        0x013B or 0x8298 => MetadataParts.None,
        // The document name, description, make and model; page name; software and date; computer; Windows ratings.
        (>= 0x010D and <= 0x0110) or 0x011D or 0x0131 or 0x0132 or 0x013C or 0x4746 or 0x4749 => MetadataParts.Details,
        // The sample layout of SGI, the Photoshop resources, the profile and the parameters of LERC.
        < 0x8000 or (>= 0x80E3 and <= 0x80E6) or 0x8649 or 0x8773 or 0xC5F2 => MetadataParts.None,
        // The Exif version, color space, dimensions, interoperability directory (Adobe RGB) and gamma.
        0x9000 or (>= 0xA001 and <= 0xA003) or 0xA005 or 0xA500 => MetadataParts.None,
        _ => MetadataParts.Details,
    };

    private void VisitAll(bool isTiffFile)
    {
        var hasImage = false;
        long link = _block.OffsetBytes;
        while (ReadOffset(link) is var directory && _block.TryOpen(directory))
        {
            // In Exif data, the second directory is the thumbnail. In a TIFF file, it can be another page.
            var next = ReadOffset(List(directory).End);
            var isPreview = isTiffFile ? ReadNumber(directory, SubfileType) == 1 && (hasImage || next > 0) : hasImage;
            if (isPreview && parts.HasFlag(MetadataParts.Previews))
            {
                EraseImage(directory);
                _block.Write(link, _block.OffsetBytes, next);
                continue;
            }
            hasImage = true;
            link = Filter(List(directory), depth: 0);
        }
    }

    private readonly TiffEntries List(long directory) => new(_block.Reader, directory);

    private readonly long ReadOffset(long at) => TiffDirectory.ReadField(_block.Reader, at);

    // A missing entry has no values.
    private readonly TiffEntry Find(long directory, ushort tag) =>
        TiffDirectory.FindEntry(_block.Reader, directory, tag) ?? default;

    private readonly long ReadNumber(long directory, ushort tag) => Find(directory, tag).Read(_block.Reader);

    // Moves the remaining entries and the offset of the next directory up, and returns the position of that offset.
    private long Filter(scoped TiffEntries entries, int depth)
    {
        var (kept, size) = (entries.Start, entries.EntryBytes);
        foreach (var entry in entries)
        {
            if (!FilterEntry(entry, depth)) continue;
            _block.Within(entry.Position, size).CopyTo(_block.Within(kept, size));
            kept += size;
        }
        if (kept == entries.End) return kept;
        var next = ReadOffset(entries.End);
        _block.Within(kept, entries.End - kept).Clear();
        _block.Write(kept, _block.OffsetBytes, next);
        _block.Write(entries.Start - entries.CountBytes, entries.CountBytes, (kept - entries.Start) / size);
        return kept;
    }

    // Returns whether the entry remains. libtiff rejects an empty directory, so its entry is removed with it.
    private bool FilterEntry(TiffEntry entry, int depth)
    {
        var tag = entry.Tag;
        switch (tag)
        {
            case ExifDirectory:
                return depth == DepthMax || FilterSubdirectory(entry.Read(_block.Reader), depth + 1);
            case GpsDirectory when parts.HasFlag(MetadataParts.Location):
                EraseValues(entry.Read(_block.Reader));
                return false;
            case Subdirectories when parts.HasFlag(MetadataParts.Previews) && depth == 0:
                EraseSubimages(entry);
                return false;
            case Iptc:
                PhotoshopEraser.EraseIptc(_block.TakeValue(entry), parts);
                return true;
        }
        var content = tag == MakerNote ? ClassifyMakerNote(_block.TakeValue(entry)) : Classify(tag);
        if ((content & parts) == MetadataParts.None) return true;
        _block.TakeValue(entry).Clear();
        return false;
    }

    // Makers store place names, serial numbers and previews in their notes. Apple's have none, and control HDR.
    private static MetadataParts ClassifyMakerNote(Span<byte> note)
    {
        if (note.StartsWith("Apple iOS"u8)) return MetadataParts.None;
        var hasColorScan = note.Find([0xFF, 0xDA, 0, 12, 3]) >= 0;
        return hasColorScan ? MetadataParts.Location | MetadataParts.Previews : MetadataParts.Location;
    }

    private bool FilterSubdirectory(long directory, int depth) =>
        !_block.TryOpen(directory) || Filter(List(directory), depth) > List(directory).Start;

    private void EraseValues(long directory)
    {
        if (!_block.TryOpen(directory)) return;
        var entries = List(directory);
        foreach (var entry in entries) _block.TakeValue(entry).Clear();
        _block.Within(directory, entries.End - directory).Clear();
    }

    private void EraseSubimages(TiffEntry entry)
    {
        var count = _block.TakeValue(entry).IsEmpty ? 0 : entry.Count;
        for (var i = 0; i < count; i++)
        {
            var directory = entry.Read(_block.Reader, i);
            if (_block.TryOpen(directory)) EraseImage(directory);
        }
    }

    // A page can share values such as its profile with a preview, so only the selected values are erased.
    private void EraseImage(long directory)
    {
        var entries = List(directory);
        var (start, length) = (ReadNumber(directory, JpegOffset), ReadNumber(directory, JpegLength));
        var (strips, stripLengths) = (Find(directory, StripOffsets), Find(directory, StripLengths));
        var (tiles, tileLengths) = (Find(directory, TileOffsets), Find(directory, TileLengths));
        if (_block.Within(start, 2) is [0xFF, 0xD8])
            _block.Take(start, Math.Min(length, _block.Reader.Length - start)).Clear();
        EraseRanges(strips, stripLengths);
        EraseRanges(tiles, tileLengths);
        _block.Within(directory, Filter(entries, depth: 1) - directory).Clear();
    }

    private void EraseRanges(TiffEntry offsets, TiffEntry lengths)
    {
        var count = _block.TakeValue(offsets).IsEmpty ? 0 : offsets.Count;
        for (var i = 0; i < count; i++)
            _block.Take(offsets.Read(_block.Reader, i), lengths.Read(_block.Reader, i)).Clear();
    }
}
