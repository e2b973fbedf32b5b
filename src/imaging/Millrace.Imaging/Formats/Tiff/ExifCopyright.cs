using System.Text;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The Artist and Copyright fields of Exif data. A field that is absent or blank is null.</summary>
public sealed record ExifCopyright(string? Artist, string? Copyright)
{
    private const ushort ArtistTag = 0x013B;
    private const ushort CopyrightTag = 0x8298;
    private const int HeaderBytes = 8;

    // With this limit, both fields fit in one JPEG segment.
    private const int FieldBytesMax = 10_000;

    public bool IsEmpty => Artist is null && Copyright is null;

    /// <summary>Reads the fields from the first directory. Malformed data is ignored.</summary>
    /// <param name="tiff">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static ExifCopyright Read(ReadOnlySpan<byte> tiff)
    {
        var reader = TiffDirectory.OpenExif(tiff);
        return new(ReadField(reader, ArtistTag), ReadField(reader, CopyrightTag));
    }

    /// <summary>Returns Exif data with only these fields, from its TIFF header, or null if both are absent.</summary>
    public byte[]? Write() => IsEmpty ? null : AddTo([.. "MM\0*"u8, 0, 0, 0, HeaderBytes]);

    /// <summary>Adds the fields to a TIFF file that lacks them, by appending a new first directory.</summary>
    public byte[] AddTo(byte[] tiff)
    {
        if (IsEmpty) return tiff;
        var isLittle = tiff[0] == 'I';
        var reader = TiffDirectory.Open(tiff);
        var old = new TiffEntries(reader, TiffDirectory.ReadFirst(reader));
        var next = TiffDirectory.ReadField(reader, old.End);
        var entries = new List<(ushort Tag, byte[] Bytes)>();
        foreach (var entry in old) entries.Add((entry.Tag, reader.Slice(entry.Position, old.EntryBytes).ToArray()));
        var (fields, values, directory) = (GetFields(), new List<byte>(), (tiff.Length + 1) & ~1);
        var start = directory + 2 + ((entries.Count + fields.Count) * old.EntryBytes) + sizeof(int);
        foreach (var (tag, value) in fields)
        {
            var place = new byte[4];
            if (!value.AsSpan().TryCopyTo(place))
            {
                place = Encode(start + values.Count, 4);
                values.AddRange([.. value, .. new byte[value.Length & 1]]);
            }
            entries.Add((tag, [.. Encode(tag, 2), .. Encode(TiffEntry.Text, 2), .. Encode(value.Length, 4), .. place]));
        }
        var sorted = entries.OrderBy(entry => entry.Tag).SelectMany(entry => entry.Bytes).ToArray();
        return
        [
            .. tiff.AsSpan(0, 4), .. Encode(directory, 4), .. tiff.AsSpan(HeaderBytes), .. new byte[tiff.Length & 1],
            .. Encode(entries.Count, 2), .. sorted, .. Encode(next, 4), .. values,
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

    private static string? ReadField(ByteReader reader, ushort tag) =>
        TiffDirectory.FindEntry(reader, TiffDirectory.ReadFirst(reader), tag) is { } entry
            ? Decode(reader.Slice(entry.Start, entry.Length))
            : null;

    // If the Copyright field names no photographer, an editor's name follows it.
    internal static string? Decode(ReadOnlySpan<byte> value)
    {
        var text = MetadataText.Decode(value[..Math.Min(value.Length, FieldBytesMax)]);
        return text.Split('\0').Take(2).Select(part => part.Trim()).FirstOrDefault(part => part.Length > 0);
    }
}
