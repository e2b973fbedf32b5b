using System.Net;
using System.Text;
using System.Text.Unicode;
using System.Xml;
using System.Xml.Linq;

namespace Millrace.Imaging.Formats.Xmp;

/// <summary>Builds the tree of an XMP packet from the tags that <see cref="XmpScanner"/> finds.</summary>
public sealed class XmpDocument
{
    private const int BytesMax = 1 << 20;

    // Adding an element takes time for each ancestor, and adding an attribute for each of the element's others.
    private const int DepthMax = 64;
    private const int AttributesMax = 1_024;

    // The open elements, each with its name as it is written and the namespaces that it declares.
    private readonly Stack<(XElement Element, string Name, Dictionary<string, string> Namespaces)> _open = [];

    private XmpDocument() =>
        _open.Push((new("packet"), "", new() { [""] = "", ["xml"] = XNamespace.Xml.NamespaceName }));

    public static XNamespace Rdf { get; } = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";

    private static ReadOnlySpan<byte> CharacterData => "<![CDATA["u8;

    /// <summary>
    /// Returns the elements that describe the image itself, or none if the packet is invalid, too large or too deep.
    /// </summary>
    public static List<XElement> ReadDescriptions(ReadOnlySpan<byte> packet)
    {
        if (packet.Length > BytesMax) return [];
        // An embedded packet may be padded with zeros.
        var xml = ToUtf8(packet).TrimEnd((byte)0);
        if (!Utf8.IsValid(xml)) return [];
        try
        {
            return [.. new XmpDocument().Read(xml).Descendants(Rdf + "RDF").Elements(Rdf + "Description")];
        }
        catch (Exception exception) when (exception is XmlException or ArgumentException or InvalidOperationException)
        {
            // LINQ to XML throws the other two for an empty name and for a repeated attribute.
            return [];
        }
    }

    private static ReadOnlySpan<byte> ToUtf8(ReadOnlySpan<byte> packet) => packet switch
    {
        [0xFF, 0xFE, ..] or [(byte)'<', 0, ..] => Encoding.UTF8.GetBytes(Encoding.Unicode.GetString(packet)),
        [0xFE, 0xFF, ..] or [0, (byte)'<', ..] => Encoding.UTF8.GetBytes(Encoding.BigEndianUnicode.GetString(packet)),
        _ => packet,
    };

    private static string GetString(ReadOnlySpan<byte> text) =>
        Encoding.UTF8.GetString(text).Replace("\r\n", "\n", StringComparison.Ordinal);

    private static string Decode(ReadOnlySpan<byte> text) =>
        XmlConvert.VerifyXmlChars(WebUtility.HtmlDecode(GetString(text)));

    private XElement Read(ReadOnlySpan<byte> xml)
    {
        for (var scanner = XmpScanner.ForPacket(xml); scanner.TryReadTag();)
        {
            if (scanner.Name.IsEmpty) ReadOtherTag(ref scanner);
            else Open(ref scanner, xml);
            if (_open.Count > 1) AddText(Decode(scanner.Text));
        }
        return _open.Count == 1 ? _open.Peek().Element : throw new XmlException();
    }

    // A document type is rejected here too.
    private void ReadOtherTag(ref XmpScanner scanner)
    {
        if (scanner.Markup.StartsWith("<?"u8)) scanner.ReadUntil("?>"u8);
        else if (scanner.Markup.StartsWith("<!--"u8)) scanner.ReadUntil("-->"u8);
        else if (scanner.Markup.StartsWith(CharacterData))
            AddText(XmlConvert.VerifyXmlChars(GetString(scanner.ReadUntil("]]>"u8)[CharacterData.Length..])));
        else Close(GetString(scanner.ReadUntil(">"u8)).TrimEnd());
    }

    private void Open(ref XmpScanner scanner, ReadOnlySpan<byte> xml)
    {
        var name = GetString(scanner.Name);
        List<(string Name, string Value)> attributes = [];
        while (scanner.TryReadAttribute()) attributes.Add((GetString(scanner.Name), Decode(xml[scanner.Value])));
        if (_open.Count > DepthMax || attributes.Count > AttributesMax) throw new XmlException();
        var declared = attributes.Where(each => each.Name.Split(':')[0] == "xmlns")
            .ToDictionary(each => each.Name["xmlns".Length..].TrimStart(':'), each => each.Value);
        var element = new XElement(
            Resolve(name, declared),
            attributes.Select(each => new XAttribute(ResolveAttribute(each.Name, declared), each.Value)));
        _open.Peek().Element.Add(element);
        if (!scanner.IsEmptyElement) _open.Push((element, name, declared));
    }

    private void Close(string tag)
    {
        if (_open.Count == 1 || tag != "</" + _open.Pop().Name) throw new XmlException();
    }

    // A string would be appended to the previous one, in quadratic time.
    private void AddText(string text)
    {
        if (text.Length > 0) _open.Peek().Element.Add(new XText(text));
    }

    private XName ResolveAttribute(string name, Dictionary<string, string> declared) => name.Split(':', 2) switch
    {
        ["xmlns", var prefix] => XNamespace.Xmlns + prefix,
        [_] => XNamespace.None + name,
        _ => Resolve(name, declared),
    };

    private XName Resolve(string name, Dictionary<string, string> declared)
    {
        var colon = name.IndexOf(':');
        var prefix = name[..Math.Max(0, colon)];
        var scopes = _open.Select(each => each.Namespaces).Prepend(declared);
        var scope = scopes.FirstOrDefault(each => each.ContainsKey(prefix));
        return XNamespace.Get(scope?[prefix] ?? throw new XmlException()) + name[(colon + 1)..];
    }
}
