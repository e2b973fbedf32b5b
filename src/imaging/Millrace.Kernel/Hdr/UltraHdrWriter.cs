using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using Millrace.Imaging.Formats;
using static Millrace.Imaging.Formats.Jpeg.JpegSegments;

namespace Millrace.Kernel.Hdr;

/// <summary>
/// Joins a JPEG and its gain map into an Ultra HDR file. Both descriptions are written: ISO 21496-1, and the XMP that
/// older viewers need. Unlike the libvips encoder, this accepts the result of any JPEG encoder and all its options.
/// </summary>
internal static class UltraHdrWriter
{
    /// <summary>An upper bound of the bytes that <see cref="Join"/> adds to its inputs.</summary>
    public const int OverheadBytes = 1024;

    private const int Denominator = 1_000_000;
    private const string Namespace =
        "xmlns:hdrgm=\"http://ns.adobe.com/hdr-gain-map/1.0/\" hdrgm:Version=\"1.0\"";

    /// <summary>Adds the description of its samples to an encoded gain map.</summary>
    public static byte[] Describe(byte[] gainMap, GainCoding coding)
    {
        // The flags say whether there are three channels, and that gains apply in the color space of the base image.
        var channels = coding.Channels.Take(coding.IsUniform ? 1 : 3).ToList();
        byte[] standard =
        [
            0, 0, 0, 0, (byte)(coding.IsUniform ? 0x40 : 0xC0), .. ToFractions(coding.BaseStops, coding.FullStops),
            .. channels.SelectMany(c => ToFractions(c.MinStops, c.MaxStops, c.Gamma, c.BaseOffset, c.HdrOffset)),
        ];
        // Readers of XMP disagree about lists of three values, but newer ones prefer the standard.
        var xmp = coding.IsUniform ? Build(App1, XmpName, ToXmp(DescribeInXmp(coding))) : [];
        return [.. gainMap.AsSpan(0, 2), .. xmp, .. Build(App2, GainMapName, standard), .. gainMap.AsSpan(2)];
    }

    /// <param name="gainMap">The result of <see cref="Describe"/>.</param>
    public static byte[] Join(byte[] image, byte[] gainMap)
    {
        var (directory, old) = (ListInXmp(gainMap.Length), Find(image, App1, XmpName).ToArray());
        var end = old.AsSpan().LastIndexOf("</rdf:RDF>"u8);
        // A file has only one XMP packet, so the directory joins an existing one.
        var merged = end < 0
            ? []
            : Build(App1, [], [.. old[..end], .. Encoding.UTF8.GetBytes(directory), .. old[end..]]);
        if (merged.Length > 0) image = Remove(image, old);
        byte[] segments =
        [
            .. merged.Length > 0 ? merged : Build(App1, XmpName, ToXmp(directory)),
            .. Build(App2, GainMapName, [0, 0, 0, 0]),
        ];
        var at = FindInsertionPoint(image);
        var length = image.Length + segments.Length + BuildIndex(0, 0, 0).Length;
        var origin = at + segments.Length + HeaderBytes + IndexName.Length;
        return
        [
            .. image.AsSpan(0, at), .. segments, .. BuildIndex(length, gainMap.Length, length - origin),
            .. image.AsSpan(at), .. gainMap,
        ];
    }

    private static byte[] Remove(byte[] image, byte[] body)
    {
        var at = image.AsSpan().IndexOf(body);
        return [.. image.AsSpan(0, at - HeaderBytes), .. image.AsSpan(at + body.Length)];
    }

    // JFIF and Exif segments must come first.
    private static int FindInsertionPoint(byte[] image)
    {
        var at = 2;
        while (image[at + 1] == 0xE0 || image.AsSpan(at + HeaderBytes).StartsWith("Exif\0"u8))
            at += 2 + BinaryPrimitives.ReadUInt16BigEndian(image.AsSpan(at + 2));
        return at;
    }

    // A TIFF directory with the version, the number of images and their list (CIPA DC-007).
    private static byte[] BuildIndex(int imageBytes, int gainMapBytes, int gainMapOffset) => Build(
        App2, IndexName,
        [
            .. "MM\0*"u8, .. ToBytes(8), 0, 3,
            0xB0, 0, 0, 7, .. ToBytes(4), .. "0100"u8, 0xB0, 1, 0, 4, .. ToBytes(1, 2), 0xB0, 2, 0, 7,
            .. ToBytes(32, 50, 0), .. ToBytes(0x030000, imageBytes, 0, 0),
            .. ToBytes(0, gainMapBytes, gainMapOffset, 0),
        ]);

    private static string DescribeInXmp(GainCoding coding)
    {
        var channel = coding.Channels[0];
        (string Name, double Value)[] fields =
        [
            ("GainMapMin", channel.MinStops), ("GainMapMax", channel.MaxStops), ("Gamma", channel.Gamma),
            ("OffsetSDR", channel.BaseOffset), ("OffsetHDR", channel.HdrOffset), ("HDRCapacityMin", coding.BaseStops),
            ("HDRCapacityMax", coding.FullStops),
        ];
        var attributes = fields.Select(
            field => string.Create(CultureInfo.InvariantCulture, $" hdrgm:{field.Name}=\"{field.Value:0.######}\""));
        return $"<rdf:Description {Namespace}{string.Concat(attributes)} hdrgm:BaseRenditionIsHDR=\"False\"/>";
    }

    private static string ListInXmp(int gainMapBytes) =>
        $"<rdf:Description {Namespace} xmlns:Container=\"http://ns.google.com/photos/1.0/container/\" "
        + "xmlns:Item=\"http://ns.google.com/photos/1.0/container/item/\"><Container:Directory><rdf:Seq>"
        + FormatItem("Primary", "")
        + FormatItem("GainMap", FormattableString.Invariant($" Item:Length=\"{gainMapBytes}\""))
        + "</rdf:Seq></Container:Directory></rdf:Description>";

    private static string FormatItem(string meaning, string length) =>
        $"<rdf:li rdf:parseType=\"Resource\"><Container:Item Item:Semantic=\"{meaning}\" Item:Mime=\"image/jpeg\""
        + $"{length}/></rdf:li>";

    private static byte[] ToXmp(string description) => Encoding.UTF8.GetBytes(
        "<?xpacket begin=\"\uFEFF\" id=\"W5M0MpCehiHzreSzNTczkc9d\"?><x:xmpmeta xmlns:x=\"adobe:ns:meta/\">"
        + "<rdf:RDF xmlns:rdf=\"http://www.w3.org/1999/02/22-rdf-syntax-ns#\">"
        + description + "</rdf:RDF></x:xmpmeta><?xpacket end=\"w\"?>\n");

    private static IEnumerable<byte> ToFractions(params double[] values) =>
        values.SelectMany(value => ToBytes((int)Math.Round(value * Denominator), Denominator));

    private static byte[] ToBytes(params int[] numbers)
    {
        var bytes = new byte[numbers.Length * sizeof(int)];
        for (var i = 0; i < numbers.Length; i++)
            BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(i * sizeof(int)), numbers[i]);
        return bytes;
    }
}
