using System.Xml;
using System.Xml.Linq;

namespace Millrace.Imaging.Formats.Xmp;

/// <summary>Parses an XMP packet within limits. To change a packet in place, use <see cref="XmpScanner"/>.</summary>
public static class XmpDocument
{
    private const int DepthMax = 64;
    private const int CharactersMax = 1 << 20;

    private static readonly XmlReaderSettings Settings = new()
    {
        DtdProcessing = DtdProcessing.Prohibit,
        XmlResolver = null,
        CloseInput = true,
        MaxCharactersInDocument = CharactersMax,
        IgnoreComments = true,
        IgnoreProcessingInstructions = true,
    };

    public static XNamespace Rdf { get; } = "http://www.w3.org/1999/02/22-rdf-syntax-ns#";

    /// <summary>
    /// Returns the elements that describe the image itself, or none if the packet is invalid, too large or too deep.
    /// </summary>
    public static List<XElement> ReadDescriptions(ReadOnlySpan<byte> packet)
    {
        // An embedded packet may be padded with zeros.
        var xml = packet.TrimEnd((byte)0).ToArray();
        try
        {
            if (xml.Length == 0 || IsTooDeep(xml)) return [];
            using var reader = Open(xml);
            return [.. XDocument.Load(reader).Descendants(Rdf + "RDF").Elements(Rdf + "Description")];
        }
        catch (XmlException)
        {
            return [];
        }
    }

    // Building a tree takes quadratic time, and reading its text takes one stack frame per level.
    private static bool IsTooDeep(byte[] xml)
    {
        using var reader = Open(xml);
        while (reader.Read())
        {
            if (reader.Depth > DepthMax) return true;
        }
        return false;
    }

    private static XmlReader Open(byte[] xml) => XmlReader.Create(new MemoryStream(xml), Settings);
}
