using System.Text;
using System.Xml;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Svg;

namespace Millrace.Imaging.Svg;

/// <summary>The reason why an SVG file cannot be read.</summary>
public sealed record SvgError(ConversionFailure Failure, string Reason);

/// <summary>
/// Parses SVG and SVGZ files within fixed limits. External entities are never loaded. One instance reads a file and the
/// SVG images embedded in it, which share the limits.
/// </summary>
/// <param name="bytesMax">The maximum size after decompression and entity expansion.</param>
/// <param name="memoryBytesMax">The memory for drawing the file, which can lower the limit on elements.</param>
public sealed class SvgReader(long bytesMax, long memoryBytesMax = long.MaxValue)
{
    internal const string SvgNamespace = "http://www.w3.org/2000/svg";
    internal const string XLink = "http://www.w3.org/1999/xlink";
    private const string XmlNamespace = "http://www.w3.org/XML/1998/namespace";

    // The default of libxml2.
    private const int DepthMax = 256;

    // Drawing this many elements takes about 850 MB and 8 seconds, which is within a kernel's default limits.
    private const int ElementsMax = 250_000;
    private const int BytesPerElement = 3_400;

    // A text costs about as much as this many shapes, and a shape as much as this many characters of path data.
    private const int ElementsPerText = 5;
    private const int CharactersPerElement = 250;

    private const int EntityCharactersMax = 10_000_000;

    // The XML reader's message can quote names of any length.
    private const int CauseLengthMax = 200;

    private const string EncodingAdvice = "If the file declares XML 1.1 or a wrong encoding, save it as UTF-8 and "
        + "begin it with <?xml version='1.0' encoding='UTF-8'?>";

    private readonly long _bytesMax = bytesMax;
    private readonly long _elementsMax = Math.Min(ElementsMax, memoryBytesMax / BytesPerElement);
    private long _inflatedBytes;
    private long _elements;
    private long _characters;

    // Adds legacy encodings such as Windows-1252.
    static SvgReader() => Encoding.RegisterProvider(CodePagesEncodingProvider.Instance);

    // Embedded documents are counted twice: as an attribute value and as a document.
    private bool IsTooLong => _characters > 2 * _bytesMax;

    private bool IsTooComplex => _elements + (_characters / CharactersPerElement) > _elementsMax;

    private SvgError TooLong => new(ConversionFailure.TooManyBytes, FormattableString.Invariant(
        $"The SVG expands to more than {_bytesMax:N0} bytes (Limits:BytesMax). Simplify the drawing."));

    private SvgError TooComplex => new(
        ConversionFailure.TooManyBytes,
        FormattableString.Invariant($"The SVG has more than {_elementsMax:N0} elements")
        + (_elementsMax < ElementsMax ? " (Limits:MemoryBytesMax)" : "")
        + $", where a text counts as {ElementsPerText} and {CharactersPerElement} characters count as one. "
        + "Simplify the drawing.");

    public Result<SvgDocument, SvgError> Read(byte[] bytes)
    {
        if (Gzip.Matches(bytes))
        {
            if (Gzip.Inflate(bytes, _bytesMax - _inflatedBytes + 1) is not { } inflated)
                return Damaged("its gzip data is corrupt");
            _inflatedBytes += inflated.Length;
            if (_inflatedBytes > _bytesMax) return TooLong;
            bytes = inflated;
        }

        // Templates leave white space before the declaration, where XML does not allow it.
        var start = Math.Max(0, bytes.AsSpan().IndexOfAnyExcept(" \t\r\n"u8));
        var settings = new XmlReaderSettings
        {
            LineNumberOffset = bytes.AsSpan(0, start).Count((byte)'\n'),

            // Adobe Illustrator declares namespaces and styles as entities.
            DtdProcessing = DtdProcessing.Parse,
            XmlResolver = null,
            MaxCharactersFromEntities = Math.Min(_bytesMax, EntityCharactersMax),
            IgnoreComments = true,
        };
        try
        {
            using var xml = XmlReader.Create(new MemoryStream(bytes, start, bytes.Length - start), settings);
            return ReadDocument(xml, bytes);
        }
        catch (XmlException exception)
        {
            var cause = string.Concat(exception.Message.Take(CauseLengthMax)).TrimEnd('.');
            return Damaged($"its XML is invalid ({cause}). {EncodingAdvice}");
        }
    }

    private static SvgError Damaged(string reason) =>
        new(ConversionFailure.Damaged, $"The SVG file is damaged: {reason}.");

    private static SvgError Unsupported(string reason) => new(ConversionFailure.UnsupportedFormat, reason);

    private Result<SvgDocument, SvgError> ReadDocument(XmlReader xml, byte[] bytes)
    {
        var warnings = ImageWarnings.None;
        while (xml.Read() && xml.NodeType != XmlNodeType.Element)
        {
            if (xml.Name == "xml-stylesheet") warnings = ImageWarnings.SvgExternalReference;
            if (xml.NodeType == XmlNodeType.XmlDeclaration && Contradicts(bytes, xml["encoding"]))
                return Damaged($"it does not have the encoding that it declares. {EncodingAdvice}");
        }
        if (xml.LocalName != "svg" || xml.NamespaceURI is not (SvgNamespace or ""))
            return Damaged("its root is not an svg element in the SVG namespace");
        var root = ReadElement(xml, parent: null);
        if (ReadContent(xml, root) is { } error) return error;
        return new SvgDocument(root) { Warnings = warnings };
    }

    // In these cases, the XML reader would return wrong characters instead of an error.
    private static bool Contradicts(ReadOnlySpan<byte> bytes, string? encoding) => encoding?.ToLowerInvariant() switch
    {
        null or "utf-8" => false,
        _ when bytes.StartsWith(Encoding.UTF8.Preamble) => true,
        "us-ascii" or "ascii" => !Ascii.IsValid(bytes),
        "iso-8859-1" or "latin1" => bytes.ContainsAnyInRange((byte)0x80, (byte)0x9F),
        _ => false,
    };

    // Returns null on success.
    private SvgError? ReadContent(XmlReader xml, SvgElement root)
    {
        // A root without a namespace is treated as SVG, and so are its descendants.
        var rootNamespace = xml.NamespaceURI;

        // The enclosing elements by depth. An element that is being skipped is null.
        var open = new SvgElement?[DepthMax + 1];
        open[0] = root;
        var foreign = new ForeignContent();
        while (!IsTooLong && !IsTooComplex && xml.Read() && xml.Depth > 0)
        {
            if (xml.Depth > DepthMax)
                return Unsupported($"The SVG nests more than {DepthMax} elements. Ungroup some of them.");
            open[xml.Depth] = ReadNode(xml, open[xml.Depth - 1], rootNamespace);
            foreign.Visit(xml, open[xml.Depth]);
        }
        if (IsTooLong) return TooLong;
        return IsTooComplex ? TooComplex : null;
    }

    private SvgElement? ReadNode(XmlReader xml, SvgElement? parent, string rootNamespace)
    {
        if (xml.NodeType != XmlNodeType.Element)
        {
            if (parent is not null) ReadText(xml, parent);
            return null;
        }
        // Attributes are counted even if they are skipped, because a document type can add defaults to every element.
        _characters += xml.AttributeCount;
        _elements += xml.LocalName == "text" ? ElementsPerText : 1;
        if (parent is null || (xml.NamespaceURI != SvgNamespace && xml.NamespaceURI != rootNamespace))
        {
            _characters += ForeignContent.GetAttributes(xml).Sum(each => each.Value.Length);
            return null;
        }
        var element = ReadElement(xml, parent);
        parent.Children.Add(element);
        return element;
    }

    private void ReadText(XmlReader xml, SvgElement parent)
    {
        if (!xml.HasValue || xml.NodeType == XmlNodeType.ProcessingInstruction) return;
        _characters += xml.Value.Length;
        parent.Children.Add(xml.Value);
    }

    private SvgElement ReadElement(XmlReader xml, SvgElement? parent)
    {
        var element = new SvgElement(xml.LocalName, parent);
        while (xml.MoveToNextAttribute())
        {
            _characters += xml.LocalName.Length + xml.Value.Length;
            var prefix = xml.NamespaceURI switch { "" => "", XLink => "xlink:", XmlNamespace => "xml:", _ => null };
            if (prefix is not null) element.Attributes[prefix + xml.LocalName] = xml.Value;
        }
        xml.MoveToElement();
        return element;
    }
}
