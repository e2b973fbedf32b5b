namespace Millrace.Imaging.Formats.Tiff;

/// <summary>
/// Reads the header of a BigTIFF in either byte order. The layout matches <see cref="TiffHeader"/>, except that offsets
/// and counts have eight bytes.
/// </summary>
internal static class BigTiffHeader
{
    private const int EntrySize = 20;
    private const int EntriesCap = 4096;
    private const ushort WidthTag = 256;
    private const ushort HeightTag = 257;
    private const ushort Short = 3;
    private const ushort Long = 4;
    private const ushort LongLong = 16;

    public static bool Matches(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("II+\0"u8) || bytes.StartsWith("MM\0+"u8);

    /// <summary>Reads the dimensions from the first directory and counts the remaining directories.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: bytes[0] == (byte)'I');
        if (!reader.TryUInt64(8, out var first) || ReadNextOffset(reader, first) is not { } next)
            return ProbeError.Truncated(ImageFormat.Tiff);
        if (ReadDimension(reader, first, WidthTag) is not { } width
            || ReadDimension(reader, first, HeightTag) is not { } height)
        {
            return ProbeError.Damaged("The first page of the TIFF file does not specify a width or height.");
        }

        // Stop at a backward offset, which could form a loop. No real file is known to use one.
        var pages = 1;
        for (var last = first; next > last && pages < ImageHeader.FramesCap; pages++)
        {
            if (ReadNextOffset(reader, next) is not { } following) break;
            (last, next) = (next, following);
        }
        return ImageHeader.Create(ImageFormat.Tiff, (long)width, (long)height, pages);
    }

    private static ulong? ReadDimension(ByteReader reader, ulong directory, ushort targetTag)
    {
        reader.TryUInt64((long)directory, out var entries);
        for (var i = 0; i < (int)entries; i++)
        {
            var entry = (long)directory + 8 + (i * EntrySize);
            if (!reader.TryUInt16(entry, out var tag) || tag != targetTag) continue;
            reader.TryUInt16(entry + 2, out var type);
            if (type == Short && reader.TryUInt16(entry + 12, out var small)) return small;
            if (type == Long && reader.TryUInt32(entry + 12, out var middle)) return middle;
            return type == LongLong && reader.TryUInt64(entry + 12, out var large)
                ? Math.Min(large, long.MaxValue)
                : null;
        }
        return null;
    }

    /// <summary>
    /// Returns the offset of the next directory, 0 after the last one, or null if this directory is incomplete.
    /// </summary>
    private static ulong? ReadNextOffset(ByteReader reader, ulong directory) =>
        directory < (ulong)reader.Length && reader.TryUInt64((long)directory, out var entries) && entries <= EntriesCap
        && reader.TryUInt64((long)directory + 8 + ((long)entries * EntrySize), out var next) ? next : null;
}
