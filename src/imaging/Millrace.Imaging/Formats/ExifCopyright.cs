namespace Millrace.Imaging.Formats;

/// <summary>Detects the Copyright and Artist fields in Exif data.</summary>
public static class ExifCopyright
{
    private const int Artist = 0x013B;
    private const int Copyright = 0x8298;
    private const int EntryBytes = 12;

    /// <summary>Returns false only if the data is readable and both fields are absent or blank.</summary>
    /// <param name="tiff">The Exif data, starting at its TIFF header.</param>
    public static bool MayBePresent(ReadOnlySpan<byte> tiff)
    {
        var reader = new ByteReader(tiff, littleEndian: tiff.StartsWith("II"u8));
        if (!reader.TryUInt32(4, out var first) || !reader.TryUInt16(first, out var count)) return true;
        for (var at = first + 2L; at < first + 2L + (count * EntryBytes); at += EntryBytes)
        {
            if (!reader.TryUInt16(at, out var tag) || (tag is Artist or Copyright && !IsBlank(reader, at))) return true;
        }
        return false;
    }

    // A value of up to four bytes is stored in place of its offset.
    private static bool IsBlank(ByteReader reader, long entry) =>
        reader.TryUInt32(entry + 4, out var length) && reader.TryUInt32(entry + 8, out var offset)
        && !reader.Slice(length <= 4 ? entry + 8 : offset, length).ContainsAnyExcept((byte)0, (byte)' ');
}
