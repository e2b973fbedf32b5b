using System.Buffers.Binary;
using System.Text;
using System.Xml;
using System.Xml.Linq;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Formats.Xmp;
using Millrace.Imaging.Info;

namespace Millrace.Kernel.Pixels;

/// <summary>The authorship and rights fields of an image's metadata, without any other fields.</summary>
/// <param name="Iptc">A block of Photoshop image resources, or of bare records if the source had those.</param>
internal sealed record CopyrightNotices(ExifCopyright Exif, byte[]? Xmp, byte[]? Iptc)
{
    private const string PacketStart = "<?xpacket begin=\"\uFEFF\" id=\"W5M0MpCehiHzreSzNTczkc9d\"?>";
    private const string PacketEnd = "<?xpacket end=\"w\"?>";
    private const byte RecordMark = 0x1C;
    private const byte Application = 2;
    private const int RecordHeader = 5;
    private const int Resource = 0x0404;

    // The IPTC-IIM 4.2 datasets to retain: By-line, Credit, Source and Copyright Notice, plus Coded Character Set.
    private static readonly byte[] RetainedDatasets = [80, 110, 115, 116];
    private static readonly byte[] CharacterSetDataset = [1, 90];

    private static readonly XNamespace Rdf = XmpDocument.Rdf;
    private static readonly XNamespace Meta = "adobe:ns:meta/";
    private static readonly XNamespace Core = "http://purl.org/dc/elements/1.1/";
    private static readonly XNamespace Photoshop = "http://ns.adobe.com/photoshop/1.0/";
    private static readonly XNamespace Rights = "http://ns.adobe.com/xap/1.0/rights/";

    // ExifTool and Exiv2 do not recognize names in a default namespace, although that is valid XML.
    private static readonly (string Prefix, XNamespace Name)[] Prefixes =
        [("dc", Core), ("photoshop", Photoshop), ("xmpRights", Rights)];

    private static ReadOnlySpan<byte> Photoshop3 => "Photoshop 3.0\0"u8;

    private static ReadOnlySpan<byte> Block => "8BIM"u8;

    public static CopyrightNotices None { get; } = new(new(null, null), null, null);

    /// <summary>Extracts the notices from blocks of metadata, each of which may be empty or invalid.</summary>
    public static CopyrightNotices Read(ReadOnlySpan<byte> exif, ReadOnlySpan<byte> xmp, ReadOnlySpan<byte> iptc) =>
        new(ExifCopyright.Read(exif), FilterXmp(xmp), FilterIptc(iptc));

    /// <summary>Adds the IPTC notices that the XMP lacks to it, for a format that cannot store IPTC.</summary>
    public CopyrightNotices WithIptcInXmp()
    {
        if (Iptc is null) return this;
        var fields = IptcBlock.Read(Iptc).Fields;
        var language = new XAttribute(XNamespace.Xml + "lang", "x-default");
        XElement?[] copies =
        [
            Copy("Copyright Notice", Core + "rights", texts => List("Alt", texts, language)),
            Copy("Byline", Core + "creator", texts => List("Seq", texts)),
            Copy("Credit", Photoshop + "Credit", texts => texts),
            Copy("Source", Photoshop + "Source", texts => texts),
        ];
        var own = FindNotices(Xmp);
        return new(Exif, WriteXmp([.. own.Concat(copies.OfType<XElement>()).DistinctBy(each => each.Name)]), Iptc);

        XElement? Copy(string field, XName name, Func<IEnumerable<string>, object> wrap) =>
            fields.TryGetValue(field, out var value)
                ? new(name, wrap((value as IEnumerable<string> ?? [(string)value]).Select(RemoveControlCharacters)))
                : null;

        static XElement List(string kind, IEnumerable<string> texts, XAttribute? language = null) =>
            new(Rdf + kind, texts.Select(text => new XElement(Rdf + "li", language, text)));

        static string RemoveControlCharacters(string text) =>
            string.Concat(text.Where(letter => XmlConvert.IsXmlChar(letter) || char.IsSurrogate(letter)));
    }

    /// <summary>Returns the IPTC records as the body of a JPEG segment, or null if there are none.</summary>
    public byte[]? GetPhotoshopBlock() => Iptc is null ? null : ConvertIptc(Iptc, isForTiff: false);

    /// <summary>Returns IPTC data as bare records for TIFF, or else as image resources.</summary>
    public static byte[] ConvertIptc(byte[] block, bool isForTiff)
    {
        if (!isForTiff) return block is [RecordMark, ..] ? Wrap(block) : block;
        var records = block.StartsWith(Photoshop3) ? FindIptcResource(block) : block;
        // libvips gives libtiff the length in 32-bit words, which libtiff takes for bytes.
        return [.. records, .. new byte[3 * records.Length]];
    }

    private static byte[]? FilterIptc(ReadOnlySpan<byte> block)
    {
        var isWrapped = block.StartsWith(Photoshop3);
        var kept = FilterRecords(isWrapped ? FindIptcResource(block) : block);
        return kept is null || !isWrapped ? kept : Wrap(kept);
    }

    private static byte[] Wrap(byte[] kept)
    {
        byte[] head = [.. Photoshop3, .. Block, Resource >> 8, Resource & 0xFF, 0, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteInt32BigEndian(head.AsSpan(head.Length - 4), kept.Length);
        return [.. head, .. kept, .. new byte[kept.Length & 1]];
    }

    private static byte[]? FilterXmp(ReadOnlySpan<byte> packet) =>
        FindNotices(packet) is { Length: > 0 } kept ? WriteXmp(kept) : null;

    private static byte[] WriteXmp(XElement[] notices)
    {
        var about = new XElement(Rdf + "Description", new XAttribute(Rdf + "about", ""), notices);
        about.Descendants().Attributes().Where(attribute => attribute.IsNamespaceDeclaration).Remove();
        foreach (var (prefix, name) in Prefixes)
        {
            if (notices.Any(notice => notice.Name.Namespace == name)) about.Add(Declare(prefix, name));
        }
        var document = new XElement(
            Meta + "xmpmeta", Declare("x", Meta), new XElement(Rdf + "RDF", Declare("rdf", Rdf), about));
        return Encoding.UTF8.GetBytes(PacketStart + document.ToString(SaveOptions.DisableFormatting) + PacketEnd);

        static XAttribute Declare(string prefix, XNamespace name) => new(XNamespace.Xmlns + prefix, name.NamespaceName);
    }

    // Exiv2 rejects a packet that repeats a property.
    private static XElement[] FindNotices(ReadOnlySpan<byte> packet)
    {
        var descriptions = XmpDocument.ReadDescriptions(packet);
        return
        [
            .. descriptions.Attributes().Select(attribute => new XElement(attribute.Name, attribute.Value))
                .Concat(descriptions.Elements()).Where(each => IsNotice(each.Name)).DistinctBy(each => each.Name),
        ];
    }

    private static bool IsNotice(XName name) => name.Namespace == Rights
        || name == Core + "rights" || name == Core + "creator"
        || name == Photoshop + "Credit" || name == Photoshop + "Source";

    // Returns the IPTC resource from a block of Photoshop image resources.
    private static ReadOnlySpan<byte> FindIptcResource(ReadOnlySpan<byte> block)
    {
        var left = block[Photoshop3.Length..];
        while (left.StartsWith(Block) && left.Length > 7)
        {
            var name = (left[6] + 2) / 2 * 2;
            var head = 6 + name;
            if (left.Length < head + 4) return [];
            var size = BinaryPrimitives.ReadInt32BigEndian(left[head..]);
            var body = left[(head + 4)..];
            if (size < 0 || size > body.Length) return [];
            if (BinaryPrimitives.ReadUInt16BigEndian(left[4..]) == Resource) return body[..size];
            left = body[Math.Min(body.Length, size + (size & 1))..];
        }
        return [];
    }

    private static byte[]? FilterRecords(ReadOnlySpan<byte> records)
    {
        var kept = new List<byte>();
        var hasNotice = false;
        while (records.Length >= RecordHeader && records[0] == RecordMark)
        {
            var length = RecordHeader + BinaryPrimitives.ReadUInt16BigEndian(records[3..]);
            if (length > records.Length) break;
            var isNotice = records[1] == Application && RetainedDatasets.Contains(records[2]);
            if (isNotice || records[1..3].SequenceEqual(CharacterSetDataset)) kept.AddRange(records[..length]);
            hasNotice |= isNotice;
            records = records[length..];
        }
        return hasNotice ? [.. kept] : null;
    }
}
