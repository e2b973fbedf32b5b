namespace Millrace.Imaging.Formats.Tiff;

/// <summary>Reads the directories of a TIFF. A BigTIFF differs only in the size of its offsets and counts.</summary>
internal static class TiffDirectory
{
    private const ushort BigVersion = 43;
    private const ushort NewSubfileTypeTag = 254;
    private const ushort SubfileTypeTag = 255;

    // The flags of a reduced image and of a transparency mask, and the older tag's value for a reduced image.
    private const int ReducedOrMask = 1 | 4;
    private const int Reduced = 2;

    public static ReadOnlySpan<byte> ExifName => "Exif\0\0"u8;

    public static ByteReader Open(ReadOnlySpan<byte> tiff) => new(tiff, littleEndian: tiff.StartsWith("II"u8));

    /// <param name="exif">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static ByteReader OpenExif(ReadOnlySpan<byte> exif) =>
        Open(exif.StartsWith(ExifName) ? exif[ExifName.Length..] : exif);

    public static bool IsBig(ByteReader reader) => reader.TryUInt16(2, out var version) && version == BigVersion;

    /// <summary>Returns the number of bytes of an offset, and of an entry's count and value.</summary>
    public static int GetFieldBytes(ByteReader reader) => IsBig(reader) ? 8 : 4;

    /// <summary>Reads an offset or an entry's count. Returns 0 if it is truncated.</summary>
    public static long ReadField(ByteReader reader, long at) => TiffEntry.ReadNumber(reader, at, GetFieldBytes(reader));

    /// <summary>Returns the declared offset of the first directory.</summary>
    public static long ReadFirst(ByteReader reader) => ReadField(reader, GetFieldBytes(reader));

    /// <summary>Returns the offset of the first directory, or null if that directory is truncated.</summary>
    public static long? FindFirst(ByteReader reader)
    {
        var first = ReadFirst(reader);
        return first > 0 && FindEnd(reader, first) <= reader.Length ? first : null;
    }

    /// <summary>Returns the offset of the next directory, or 0 if there is none or it is truncated.</summary>
    public static long FindNext(ByteReader reader, long directory)
    {
        var next = ReadField(reader, FindEnd(reader, directory));
        return reader.TryUInt16(next, out _) ? next : 0;
    }

    /// <summary>Returns whether the file ends before the end of one of its directories.</summary>
    public static bool IsAnyTruncated(ByteReader reader)
    {
        var directory = ReadFirst(reader);
        for (var count = 0; directory > 0 && count < ImageHeader.FramesCap; count++)
        {
            var end = FindEnd(reader, directory);
            if (end > reader.Length) return true;
            directory = ReadField(reader, end);
        }
        return false;
    }

    /// <summary>Returns the first entry with a tag, whatever its type.</summary>
    /// <param name="entriesMax">The number of entries to search.</param>
    public static TiffEntry? FindEntry(ByteReader reader, long directory, ushort tag, int entriesMax = int.MaxValue)
    {
        var entries = new TiffEntries(reader, directory);
        for (var i = 0; i < entriesMax && entries.MoveNext(); i++)
        {
            if (entries.Tag == tag) return entries.Current;
        }
        return null;
    }

    /// <summary>
    /// Lists the directories that are pages, and not previews or masks. If there is no such directory, all count.
    /// </summary>
    /// <returns>Null if the directories form a loop.</returns>
    public static List<(int Index, long Offset)>? ListPages(ByteReader reader, long first)
    {
        List<(int, long)> all = [], pages = [];
        // Brent's cycle detection compares each directory with a saved one, which is replaced at every power of two.
        var saved = 0L;
        for (var at = first; at != 0 && all.Count < ImageHeader.FramesCap; at = FindNext(reader, at))
        {
            if (at == saved) return null;
            if (IsPage(reader, at)) pages.Add((all.Count, at));
            all.Add((all.Count, at));
            if (int.IsPow2(all.Count)) saved = at;
        }
        return pages.Count > 0 ? pages : all;
    }

    private static bool IsPage(ByteReader reader, long directory) =>
        (ReadType(reader, directory, NewSubfileTypeTag) & ReducedOrMask) == 0
        && ReadType(reader, directory, SubfileTypeTag) != Reduced;

    // Entries are sorted, and the two tags are the lowest. Searching further could take quadratic time.
    private static long ReadType(ByteReader reader, long directory, ushort tag) =>
        TiffEntry.Find(reader, directory, tag, entriesMax: 2)?.Read(reader) ?? 0;

    private static long FindEnd(ByteReader reader, long directory) => new TiffEntries(reader, directory).End;
}
