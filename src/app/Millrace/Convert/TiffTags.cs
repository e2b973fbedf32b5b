using Millrace.Imaging.Formats;

namespace Millrace.Convert;

/// <summary>Reads the tags of a TIFF file, an Exif block or a multi-picture index. The data can be damaged.</summary>
internal static class TiffTags
{
    public const ushort PictureEntries = 0xB002;
    public const int PictureEntryBytes = 16;

    private const int EntryBytes = 12;
    private const ushort TextType = 2;
    private const ushort Software = 305;
    private const ushort PrivateMin = 0x8000;
    private const ushort Exif = 0x8769;
    private const ushort Profile = 0x8773;
    private const ushort Gps = 0x8825;

    /// <summary>Names the fields that describe the picture, as opposed to its encoding.</summary>
    public static List<string> ListFields(ReadOnlySpan<byte> tiff)
    {
        List<string> names = [];
        var reader = CreateReader(tiff);
        reader.TryUInt32(4, out var first);
        foreach (var entry in ReadDirectory(reader, first).DistinctBy(entry => entry.Tag))
        {
            if (entry.Tag is Exif or Gps)
            {
                var kind = entry.Tag == Exif ? "Exif" : "GPS";
                names.AddRange(ReadDirectory(reader, entry.Value).Select(field => $"{kind} tag 0x{field.Tag:X4}"));
            }
            else if (IsDescriptive(entry))
            {
                names.Add($"TIFF tag 0x{entry.Tag:X4}");
            }
        }
        return names;
    }

    /// <summary>Returns the bytes of a tag in the first directory, or none if the tag is absent.</summary>
    public static ByteReader FindValue(ReadOnlySpan<byte> tiff, ushort tag)
    {
        var reader = CreateReader(tiff);
        reader.TryUInt32(4, out var first);
        var entry = ReadDirectory(reader, first).Find(each => each.Tag == tag);
        return new(reader.Slice(entry.Value, entry.Count), IsLittleEndian(tiff));
    }

    private static bool IsDescriptive(Entry entry) =>
        entry.Tag is not (Software or Profile) && (entry.Type == TextType || entry.Tag >= PrivateMin);

    private static bool IsLittleEndian(ReadOnlySpan<byte> tiff) => tiff.StartsWith("II"u8);

    private static ByteReader CreateReader(ReadOnlySpan<byte> tiff) => new(tiff, IsLittleEndian(tiff));

    private static List<Entry> ReadDirectory(ByteReader reader, long offset)
    {
        List<Entry> entries = [];
        reader.TryUInt16(offset, out var count);
        for (var at = offset + 2; entries.Count < count && reader.TryUInt32(at + 8, out var value); at += EntryBytes)
        {
            reader.TryUInt16(at, out var tag);
            reader.TryUInt16(at + 2, out var type);
            reader.TryUInt32(at + 4, out var length);
            entries.Add(new(tag, type, length, value));
        }
        return entries;
    }

    private readonly record struct Entry(ushort Tag, ushort Type, uint Count, uint Value);
}
