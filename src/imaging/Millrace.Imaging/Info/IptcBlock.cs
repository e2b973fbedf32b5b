using System.Buffers.Binary;
using System.Text;
using Millrace.Imaging.Text;

namespace Millrace.Imaging.Info;

/// <summary>
/// IPTC-IIM metadata, read from a bare block or from Photoshop image resources, as in a JPEG. Parsing stops at
/// malformed data and never throws.
/// </summary>
/// <param name="Fields">
/// The fields by name. Each value is a string, or a list of strings for a repeatable field.
/// </param>
/// <param name="Resolution">The Photoshop resolution resource, or null if there is none.</param>
public sealed record IptcBlock(IReadOnlyDictionary<string, object> Fields, PhotoshopResolution? Resolution)
{
    private const int FieldsMax = 1_000;
    private const byte Marker = 0x1C;
    private const byte Envelope = 1;
    private const byte Application = 2;
    private const byte CodedCharacters = 90;
    private const ushort IptcResourceId = 0x0404;
    private const ushort ResolutionResourceId = 0x03ED;

    private static readonly Dictionary<byte, string> Names = new()
    {
        [5] = "Name",
        [7] = "Edit Status",
        [10] = "Urgency",
        [15] = "Category",
        [20] = "Supplemental Category",
        [25] = "Keywords",
        [40] = "Special Instructions",
        [55] = "Date Created",
        [60] = "Time Created",
        [62] = "Digital Creation Date",
        [63] = "Digital Creation Time",
        [65] = "Originating Program",
        [70] = "Program Version",
        [80] = "Byline",
        [85] = "Byline Title",
        [90] = "City",
        [92] = "Sublocation",
        [95] = "Province/State",
        [100] = "Country Code",
        [101] = "Country Name",
        [103] = "Original Transmission Reference",
        [105] = "Headline",
        [110] = "Credit",
        [115] = "Source",
        [116] = "Copyright Notice",
        [118] = "Contact",
        [120] = "Caption",
        [122] = "Caption Writer",
    };

    private static readonly byte[] Repeated = [20, 25, 80, 85, 118, 122];

    public static IptcBlock Read(ReadOnlySpan<byte> block)
    {
        var begin = block.IndexOf("8BIM"u8);
        // Photoshop resources follow a Photoshop signature, whereas a bare IPTC block starts with the tag marker.
        if (begin < 0 || (!block.IsEmpty && block[0] == Marker)) return new(ReadFields(block), null);
        IReadOnlyDictionary<string, object>? fields = null;
        PhotoshopResolution? resolution = null;
        var rest = block[begin..];
        while (TryReadResource(ref rest, out var id, out var content))
        {
            if (id == IptcResourceId) fields ??= ReadFields(content);
            if (id == ResolutionResourceId) resolution ??= PhotoshopResolution.Read(content);
        }
        return new(fields ?? new Dictionary<string, object>(), resolution);
    }

    // Layout: "8BIM", ID, Pascal string name padded to an even length, content length, content padded to an even
    // length.
    internal static bool TryReadResource(ref ReadOnlySpan<byte> rest, out ushort id, out ReadOnlySpan<byte> content)
    {
        id = 0;
        content = [];
        if (rest.Length < 12 || !rest.StartsWith("8BIM"u8)) return false;
        id = BinaryPrimitives.ReadUInt16BigEndian(rest[4..]);
        var at = 6 + (rest[6] + 2) / 2 * 2;
        if (rest.Length < at + 4) return false;
        var length = BinaryPrimitives.ReadUInt32BigEndian(rest[at..]);
        at += 4;
        if (length > rest.Length - at) return false;
        content = rest.Slice(at, (int)length);
        rest = rest[Math.Min(rest.Length, at + ((int)length + 1) / 2 * 2)..];
        return true;
    }

    private static Dictionary<string, object> ReadFields(ReadOnlySpan<byte> data)
    {
        var fields = new Dictionary<string, object>();
        var isUtf8 = false;
        for (var count = 0; count < FieldsMax && data.Length >= 5 && data[0] == Marker; count++)
        {
            var (record, number, length) = (data[1], data[2], BinaryPrimitives.ReadUInt16BigEndian(data[3..]));
            if (length > data.Length - 5) break;
            var content = data.Slice(5, length);
            data = data[(5 + length)..];
            if (record == Envelope && number == CodedCharacters) isUtf8 = content.SequenceEqual("\e%G"u8);
            if (record == Application && Names.TryGetValue(number, out var name))
                Add(fields, name, DecodeText(content, isUtf8), Repeated.Contains(number));
        }
        return fields;
    }

    private static void Add(Dictionary<string, object> fields, string name, string text, bool isRepeated)
    {
        if (!isRepeated) fields.TryAdd(name, text);
        else if (fields.TryGetValue(name, out var known)) ((List<string>)known).Add(text);
        else fields[name] = new List<string> { text };
    }

    private static string DecodeText(ReadOnlySpan<byte> content, bool isUtf8) =>
        (isUtf8 ? Encoding.UTF8.GetString(content) : MetadataText.Decode(content)).TrimEnd('\0', ' ');
}

/// <summary>The print resolution stored by Photoshop.</summary>
/// <param name="X">The horizontal resolution in pixels per unit.</param>
/// <param name="Y">The vertical resolution in pixels per unit.</param>
/// <param name="XUnit">The unit of the horizontal resolution: "inches" or "cm".</param>
/// <param name="YUnit">The unit of the vertical resolution: "inches" or "cm".</param>
/// <param name="WidthUnit">The unit in which the width is displayed.</param>
/// <param name="HeightUnit">The unit in which the height is displayed.</param>
public sealed record PhotoshopResolution(
    double X, double Y, string XUnit, string YUnit, string WidthUnit, string HeightUnit)
{
    private const int Length = 16;
    private static readonly string[] Units = ["", "inches", "cm", "points", "picas", "columns"];

    internal static PhotoshopResolution? Read(ReadOnlySpan<byte> content) => content.Length < Length
        ? null
        : new(
            ReadFixedPoint(content), ReadFixedPoint(content[8..]), ReadUnit(content[4..]), ReadUnit(content[12..]),
            ReadUnit(content[6..]),
            ReadUnit(content[14..]));

    private static double ReadFixedPoint(ReadOnlySpan<byte> content) =>
        BinaryPrimitives.ReadUInt32BigEndian(content) / 65536d;

    private static string ReadUnit(ReadOnlySpan<byte> content) =>
        BinaryPrimitives.ReadUInt16BigEndian(content) is var unit && unit < Units.Length ? Units[unit] : "";
}
