namespace Millrace.Imaging.Privacy;

/// <summary>Reads and changes the directories of Exif data, TIFF and BigTIFF. No offset or length is trusted.</summary>
/// <param name="tiff">The data from a TIFF header to the end of its block.</param>
/// <param name="budget">The number of bytes that may still be visited. It ends cycles and overlapping values.</param>
internal ref struct TiffBlock(Span<byte> tiff, long budget)
{
    private readonly Span<byte> _tiff = tiff;
    private readonly bool _isLittleEndian = tiff[0] == 'I';

    public long Budget { get; private set; } = budget;

    /// <summary>The size of an offset, which is also the position of the offset of the first directory.</summary>
    public int OffsetBytes { get; } = tiff[2] + tiff[3] == '*' ? 4 : 8;

    public readonly int CountBytes => OffsetBytes == 4 ? 2 : 8;

    public readonly int EntryBytes => 4 + (2 * OffsetBytes);

    public readonly int Length => _tiff.Length;

    // The size of one value of each field type, or 0 if there is no such type.
    private static ReadOnlySpan<byte> TypeBytes => [0, 1, 1, 2, 4, 8, 1, 1, 2, 4, 8, 4, 8, 4, 0, 0, 8, 8, 8];

    /// <summary>Returns the end of a directory's entries, or 0 if it is invalid or the budget is used up.</summary>
    public long Open(long directory)
    {
        var (first, length) = (directory + CountBytes, Read(directory, CountBytes) * EntryBytes);
        var isValid = directory > 0 && GetTypeBytes(first) > 0 && !Take(first, length).IsEmpty;
        return isValid ? first + length : 0;
    }

    /// <summary>Returns the position of the entry with a tag, or 0.</summary>
    public readonly long FindEntry(long directory, long end, int tag)
    {
        for (var entry = directory + CountBytes; entry < end; entry += EntryBytes)
        {
            if (ReadTag(entry) == tag) return entry;
        }
        return 0;
    }

    public readonly int ReadTag(long entry) => (int)Read(entry, 2);

    /// <summary>Returns the number of an entry's values, or 0 if the entry is missing or has no valid type.</summary>
    public readonly long ReadCount(long entry) =>
        entry > 0 && GetTypeBytes(entry) > 0 ? Read(entry + 4, OffsetBytes) : 0;

    /// <summary>Returns one of an entry's integers, or 0 if there is none.</summary>
    public readonly long ReadNumber(long entry, long index = 0) =>
        index < ReadCount(entry) ? Read(FindValue(entry) + (index * GetTypeBytes(entry)), GetTypeBytes(entry)) : 0;

    public Span<byte> TakeValue(long entry) => Take(FindValue(entry), GetTypeBytes(entry) * ReadCount(entry));

    /// <summary>Returns a range and charges it to the budget, or an empty span if it exceeds either.</summary>
    public Span<byte> Take(long start, long length)
    {
        var range = _tiff.Within(start, length <= Budget ? length : 0);
        Budget -= range.Length;
        return range;
    }

    public readonly Span<byte> Within(long start, long length) => _tiff.Within(start, length);

    /// <summary>Reads an integer and limits it to 32 bits. Returns 0 outside the data.</summary>
    public readonly long Read(long start, int size)
    {
        var bytes = _tiff.Within(start, size);
        var value = 0L;
        for (var i = 0; i < bytes.Length; i++)
            value = Math.Min((value << 8) | bytes[_isLittleEndian ? size - 1 - i : i], uint.MaxValue);
        return value;
    }

    public readonly void Write(long start, int size, long value)
    {
        var bytes = _tiff.Within(start, size);
        for (var i = 0; i < bytes.Length; i++) bytes[_isLittleEndian ? i : size - 1 - i] = (byte)(value >> (8 * i));
    }

    // A small value is stored in place of its offset.
    private readonly long FindValue(long entry)
    {
        var field = entry + 4 + OffsetBytes;
        return GetTypeBytes(entry) * ReadCount(entry) <= OffsetBytes ? field : Read(field, OffsetBytes);
    }

    private readonly int GetTypeBytes(long entry) =>
        Read(entry + 2, 2) is var type && type < TypeBytes.Length ? TypeBytes[(int)type] : 0;
}
