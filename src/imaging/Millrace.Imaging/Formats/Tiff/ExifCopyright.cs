using System.Text;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The Artist and Copyright fields of Exif data. A field that is absent or blank is null.</summary>
public sealed record ExifCopyright(string? Artist, string? Copyright)
{
    private const ushort ArtistTag = 0x013B;
    private const ushort CopyrightTag = 0x8298;
    private const ushort Ascii = 2;
    private const int HeaderBytes = 8;
    private const int EntryBytes = 12;

    // With this limit, both fields fit in one JPEG segment.
    private const int FieldBytesMax = 10_000;

    public bool IsEmpty => Artist is null && Copyright is null;

    /// <summary>Reads the fields from the first directory. Malformed data is ignored.</summary>
    /// <param name="tiff">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static ExifCopyright Read(ReadOnlySpan<byte> tiff)
    {
        if (tiff.StartsWith("Exif\0\0"u8)) tiff = tiff[6..];
        var reader = new ByteReader(tiff, littleEndian: tiff.StartsWith("II"u8));
        return new(ReadField(reader, ArtistTag), ReadField(reader, CopyrightTag));
    }

    /// <summary>Returns Exif data with only these fields, from its TIFF header, or null if both are absent.</summary>
    public byte[]? Write() => IsEmpty ? null : AddTo([.. "MM\0*"u8, 0, 0, 0, HeaderBytes]);

    /// <summary>Adds the fields to a TIFF file that lacks them, by appending a new first directory.</summary>
    public byte[] AddTo(byte[] tiff)
    {
        if (IsEmpty) return tiff;
        var isLittle = tiff[0] == 'I';
        var reader = new ByteReader(tiff, isLittle);
        _ = reader.TryUInt32(4, out var first);
        _ = reader.TryUInt16(first, out var count);
        _ = reader.TryUInt32(first + 2L + (count * EntryBytes), out var next);
        var entries = reader.Slice(first + 2L, count * EntryBytes).ToArray().Chunk(EntryBytes).ToList();
        var (fields, values, directory) = (GetFields(), new List<byte>(), (tiff.Length + 1) & ~1);
        var start = directory + 2 + ((count + fields.Count) * EntryBytes) + sizeof(int);
        foreach (var (tag, value) in fields)
        {
            var place = new byte[4];
            if (!value.AsSpan().TryCopyTo(place))
            {
                place = Encode(start + values.Count, 4);
                values.AddRange([.. value, .. new byte[value.Length & 1]]);
            }
            entries.Add([.. Encode(tag, 2), .. Encode(Ascii, 2), .. Encode(value.Length, 4), .. place]);
        }
        var sorted = entries.OrderBy(entry => isLittle ? (entry[1], entry[0]) : (entry[0], entry[1]));
        return
        [
            .. tiff.AsSpan(0, 4), .. Encode(directory, 4), .. tiff.AsSpan(HeaderBytes), .. new byte[tiff.Length & 1],
            .. Encode(entries.Count, 2), .. sorted.SelectMany(entry => entry).ToArray(), .. Encode(next, 4), .. values,
        ];

        byte[] Encode(long number, int length) =>
            [.. Enumerable.Range(0, length).Select(at => (byte)(number >> (8 * (isLittle ? at : length - 1 - at))))];
    }

    private List<(ushort Tag, byte[] Value)> GetFields() =>
    [
        .. new (ushort Tag, string? Text)[] { (ArtistTag, Artist), (CopyrightTag, Copyright) }
            .Where(field => field.Text is not null)
            .Select(field => (field.Tag, Encoding.UTF8.GetBytes(field.Text + '\0'))),
    ];

    private static string? ReadField(ByteReader reader, ushort target)
    {
        if (!reader.TryUInt32(4, out var first) || !reader.TryUInt16(first, out var count)) return null;
        for (var at = first + 2L; count > 0 && reader.TryUInt32(at + 8, out var offset); count--, at += EntryBytes)
        {
            // A value of up to four bytes is stored in place of its offset.
            if (reader.TryUInt16(at, out var tag) && tag == target && reader.TryUInt32(at + 4, out var length))
                return Decode(reader.Slice(length <= 4 ? at + 8 : offset, length));
        }
        return null;
    }

    // If the Copyright field names no photographer, an editor's name follows it.
    internal static string? Decode(ReadOnlySpan<byte> value)
    {
        var text = MetadataText.Decode(value[..Math.Min(value.Length, FieldBytesMax)]);
        return text.Split('\0').Take(2).Select(part => part.Trim()).FirstOrDefault(part => part.Length > 0);
    }
}
