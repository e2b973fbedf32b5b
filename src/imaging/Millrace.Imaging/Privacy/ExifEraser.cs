using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Privacy;

/// <summary>Removes fields and previews from the directories of Exif data, TIFF and BigTIFF.</summary>
internal ref struct ExifEraser(TiffBlock block, MetadataParts parts)
{
    private const int SubfileType = 0x00FE;
    private const int StripOffsets = 0x0111;
    private const int StripLengths = 0x0117;
    private const int TileOffsets = 0x0144;
    private const int TileLengths = 0x0145;
    private const int Subdirectories = 0x014A;
    private const int JpegOffset = 0x0201;
    private const int JpegLength = 0x0202;
    private const int Iptc = 0x83BB;
    private const int ExifDirectory = 0x8769;
    private const int GpsDirectory = 0x8825;
    private const int MakerNote = 0x927C;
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
        return start == 0 || isLabeled || block.Read(block.OffsetBytes, block.OffsetBytes) == 8;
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
        while (_block.Read(link, _block.OffsetBytes) is var directory && _block.Open(directory) is > 0 and var end)
        {
            // In Exif data, the second directory is the thumbnail. In a TIFF file, it can be another page.
            var next = _block.Read(end, _block.OffsetBytes);
            var isPreview = isTiffFile ? IsReduced(directory, end) && (hasImage || next > 0) : hasImage;
            if (isPreview && parts.HasFlag(MetadataParts.Previews))
            {
                EraseImage(directory, end);
                _block.Write(link, _block.OffsetBytes, next);
                continue;
            }
            hasImage = true;
            link = Filter(directory, end, depth: 0);
        }
    }

    private readonly bool IsReduced(long directory, long end) =>
        _block.ReadNumber(_block.FindEntry(directory, end, SubfileType)) == 1;

    // Moves the remaining entries and the offset of the next directory up, and returns the position of that offset.
    private long Filter(long directory, long end, int depth)
    {
        var (first, size) = (directory + _block.CountBytes, _block.EntryBytes);
        var kept = first;
        for (var entry = first; entry < end; entry += size)
        {
            if (!FilterEntry(entry, depth)) continue;
            _block.Within(entry, size).CopyTo(_block.Within(kept, size));
            kept += size;
        }
        if (kept == end) return end;
        var next = _block.Read(end, _block.OffsetBytes);
        _block.Within(kept, end - kept).Clear();
        _block.Write(kept, _block.OffsetBytes, next);
        _block.Write(directory, _block.CountBytes, (kept - first) / size);
        return kept;
    }

    // Returns whether the entry remains. libtiff rejects an empty directory, so its entry is removed with it.
    private bool FilterEntry(long entry, int depth)
    {
        var tag = _block.ReadTag(entry);
        switch (tag)
        {
            case ExifDirectory:
                return depth == DepthMax || FilterSubdirectory(_block.ReadNumber(entry), depth + 1);
            case GpsDirectory when parts.HasFlag(MetadataParts.Location):
                EraseValues(_block.ReadNumber(entry));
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

    private bool FilterSubdirectory(long directory, int depth)
    {
        var end = _block.Open(directory);
        return end == 0 || Filter(directory, end, depth) > directory + _block.CountBytes;
    }

    private void EraseValues(long directory)
    {
        var end = _block.Open(directory);
        for (var entry = directory + _block.CountBytes; entry < end; entry += _block.EntryBytes)
            _block.TakeValue(entry).Clear();
        _block.Within(directory, end - directory).Clear();
    }

    private void EraseSubimages(long entry)
    {
        var count = _block.TakeValue(entry).IsEmpty ? 0 : _block.ReadCount(entry);
        for (var i = 0; i < count; i++)
        {
            var directory = _block.ReadNumber(entry, i);
            if (_block.Open(directory) is > 0 and var end) EraseImage(directory, end);
        }
    }

    // A page can share values such as its profile with a preview, so only the selected values are erased.
    private void EraseImage(long directory, long end)
    {
        var start = _block.ReadNumber(_block.FindEntry(directory, end, JpegOffset));
        var length = _block.ReadNumber(_block.FindEntry(directory, end, JpegLength));
        if (_block.Within(start, 2) is [0xFF, 0xD8])
            _block.Take(start, Math.Min(length, _block.Length - start)).Clear();
        EraseRanges(_block.FindEntry(directory, end, StripOffsets), _block.FindEntry(directory, end, StripLengths));
        EraseRanges(_block.FindEntry(directory, end, TileOffsets), _block.FindEntry(directory, end, TileLengths));
        _block.Within(directory, Filter(directory, end, depth: 1) - directory).Clear();
    }

    private void EraseRanges(long offsets, long lengths)
    {
        var count = _block.TakeValue(offsets).IsEmpty ? 0 : _block.ReadCount(offsets);
        for (var i = 0; i < count; i++)
            _block.Take(_block.ReadNumber(offsets, i), _block.ReadNumber(lengths, i)).Clear();
    }
}
