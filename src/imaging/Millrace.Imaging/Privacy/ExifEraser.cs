using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Privacy;

/// <summary>Overwrites the location in the directories of Exif data, TIFF and BigTIFF.</summary>
/// <param name="tiff">The data from a TIFF header to the end of its block.</param>
/// <param name="budget">The number of bytes that may still be visited. It ends cycles and overlapping values.</param>
internal ref struct ExifEraser(Span<byte> tiff, long budget)
{
    private const int Iptc = 0x83BB;
    private const int ExifDirectory = 0x8769;
    private const int GpsDirectory = 0x8825;
    private const int MakerNote = 0x927C;
    private const int DepthMax = 2;

    private static readonly byte[][] Signatures =
        ["II*\0"u8.ToArray(), "MM\0*"u8.ToArray(), "II+\0\b\0\0\0"u8.ToArray(), "MM\0+\0\b\0\0"u8.ToArray()];

    private readonly Span<byte> _tiff = tiff;
    private readonly bool _isLittleEndian = tiff[0] == 'I';
    private readonly int _offsetBytes = tiff[2] + tiff[3] == '*' ? 4 : 8;
    private long _budget = budget;

    // The size of one value of each field type, or 0 if there is no such type.
    private static ReadOnlySpan<byte> TypeBytes => [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4, 0, 0, 8, 8, 8];

    private readonly int CountBytes => _offsetBytes == 4 ? 2 : 8;

    private readonly int EntryBytes => 4 + (2 * _offsetBytes);

    public static void EraseLocation(Span<byte> file)
    {
        var remaining = 4L * file.Length;
        foreach (var signature in Signatures)
        {
            for (var at = file.Find(signature); at >= 0; at = file.Find(signature, at + 1))
            {
                // A cycle in one block must leave some of the budget for the others.
                var eraser = new ExifEraser(GetBlock(file, at), remaining / 2);
                eraser.VisitAll();
                remaining = (remaining / 2) + eraser._budget;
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

    private void VisitAll()
    {
        var directory = Read(_offsetBytes, _offsetBytes);
        while (directory > 0) directory = Visit(directory, depth: 0, isLocation: false);
    }

    // Returns the offset of the next directory, or 0.
    private long Visit(long directory, int depth, bool isLocation)
    {
        var (first, length) = (directory + CountBytes, Read(directory, CountBytes) * EntryBytes);
        if (directory == 0 || depth > DepthMax || !HasType(first) || Take(first, length).IsEmpty) return 0;
        for (var entry = first; entry < first + length; entry += EntryBytes)
        {
            if (isLocation) TakeValue(entry).Clear();
            else VisitEntry(entry, depth);
        }
        var next = Read(first + length, _offsetBytes);
        if (isLocation) _tiff.Within(directory, CountBytes + length).Clear();
        else UnlinkLocation(directory, first + length);
        return next;
    }

    // libtiff rejects an empty directory, so the entry that points to it is removed.
    private readonly void UnlinkLocation(long directory, long end)
    {
        var entry = directory + CountBytes;
        while (entry < end && !(Read(entry, 2) == GpsDirectory && IsPointer(entry))) entry += EntryBytes;
        var rest = _tiff.Within(entry, end + _offsetBytes - entry);
        if (rest.Length < EntryBytes) return;
        rest[EntryBytes..].CopyTo(rest);
        var count = _tiff.Within(directory, CountBytes);
        var value = Read(directory, CountBytes) - 1;
        for (var i = 0; i < count.Length; i++) count[_isLittleEndian ? i : CountBytes - 1 - i] = (byte)(value >> 8 * i);
    }

    private void VisitEntry(long entry, int depth)
    {
        var tag = Read(entry, 2);
        if (tag is ExifDirectory or GpsDirectory && IsPointer(entry))
            _ = Visit(Read(entry + 4 + _offsetBytes, GetTypeBytes(entry)), depth + 1, tag == GpsDirectory);
        if (tag == Iptc) PhotoshopEraser.EraseIptcLocation(TakeValue(entry));

        // Several makers store place names in their notes. Apple's notes have none, and control the display of HDR.
        if (tag == MakerNote && TakeValue(entry) is var note && !note.StartsWith("Apple iOS"u8)) note.Clear();
    }

    private readonly bool IsPointer(long entry) => HasType(entry) && Read(entry + 4, _offsetBytes) == 1;

    private readonly bool HasType(long entry) => GetTypeBytes(entry) > 0;

    private readonly int GetTypeBytes(long entry) =>
        Read(entry + 2, 2) is var type && type < TypeBytes.Length ? TypeBytes[(int)type] : 0;

    // A small value is stored in place of its offset.
    private Span<byte> TakeValue(long entry)
    {
        var (length, field) = (GetTypeBytes(entry) * Read(entry + 4, _offsetBytes), entry + 4 + _offsetBytes);
        return Take(length <= _offsetBytes ? field : Read(field, _offsetBytes), length);
    }

    private Span<byte> Take(long start, long length)
    {
        var range = _tiff.Within(start, length <= _budget ? length : 0);
        _budget -= range.Length;
        return range;
    }

    // Returns 0 outside the data, and limits the value to 32 bits.
    private readonly long Read(long start, int size)
    {
        var bytes = _tiff.Within(start, size);
        var value = 0L;
        for (var i = 0; i < bytes.Length; i++)
            value = Math.Min((value << 8) | bytes[_isLittleEndian ? size - 1 - i : i], uint.MaxValue);
        return value;
    }
}
