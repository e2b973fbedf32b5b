using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Millrace.Imaging.Formats.Probing;
using Millrace.Imaging.Svg;

namespace Millrace.Fuzz;

/// <summary>
/// The <c>svg</c> fuzz target, which the unit tests also run. It searches the output for known dangers, and shares no
/// rules with the sanitizer's allowlists.
/// </summary>
internal static partial class SvgInvariants
{
    private const int BytesMax = 1 << 20;

    private static readonly string[] ActiveElements = ["script", "foreignObject", "handler", "iframe", "font-face-uri"];

    public static void Check(byte[] bytes)
    {
        var result = SvgSanitizer.Sanitize(bytes, BytesMax);
        Require(result.IsSuccess || result.Error.Reason.EndsWith('.'), "the error is not a sentence");
        if (result.Value is not { } document) return;
        var clean = document.ToBytes();
        CheckDocument(clean);
        var again = SvgSanitizer.Sanitize(clean, 16 * BytesMax).Value;
        Require(again is not null && again.ToBytes().AsSpan().SequenceEqual(clean), "sanitizing is not idempotent");
        CheckNormalization(new SvgReader(BytesMax).Read(bytes).Value!);
    }

    private static void CheckNormalization(SvgDocument document)
    {
        var size = document.Size;
        new SvgNormalizer(new SquareFonts()).Normalize(document);
        _ = SvgExpansion.Check(document);
        var normalized = document.ToBytes();
        _ = XDocument.Load(new MemoryStream(normalized));
        var header = HeaderProbe.Read(normalized).Value;
        Require((header?.Width, header?.Height) == (size.PixelWidth, size.PixelHeight), "the size has changed");
    }

    private static void CheckDocument(byte[] bytes)
    {
        var xml = XDocument.Load(new MemoryStream(bytes));
        Require(xml.DescendantNodes().All(node => node is XElement or XText), "a node is neither an element nor text");
        foreach (var element in xml.Descendants())
        {
            Require(element.Name.NamespaceName == "http://www.w3.org/2000/svg", "an element is not SVG");
            Require(!ActiveElements.Contains(element.Name.LocalName), "an active element remains");
            if (element.Name.LocalName == "style") CheckCss(element.Value);
            foreach (var attribute in element.Attributes()) CheckAttribute(attribute.Name.LocalName, attribute.Value);
        }
    }

    private static void CheckAttribute(string name, string value)
    {
        Require(!DangerousAttribute().IsMatch(name), "a dangerous attribute remains");
        Require(name != "attributeName" || !DangerousTarget().IsMatch(value), "a dangerous attribute is animated");
        if (name == "href") CheckReference(value);
        if (CssAttribute().IsMatch(name)) CheckCss(value);
    }

    private static void CheckReference(string url)
    {
        Require(url.StartsWith('#') || url.StartsWith("data:image/", StringComparison.Ordinal), "a URL is external");
        if (url.StartsWith("data:image/svg", StringComparison.Ordinal))
            CheckDocument(Convert.FromBase64String(url.Split(',')[1]));
    }

    private static void CheckCss(string css)
    {
        var decoded = Escape().Replace(css, match => match.Groups[1].Success
            ? ((char)Math.Min(0xFF, int.Parse(match.Groups[1].Value, NumberStyles.HexNumber, null))).ToString()
            : match.Groups[2].Value);
        // An escaped parenthesis or at sign is part of a name.
        Require(!css.AsSpan().ContainsAny('(', '@') || !Load().IsMatch(decoded), "CSS can load a file");
    }

    private static void Require(bool condition, string violation)
    {
        if (!condition) throw new InvalidOperationException($"Invariant violated: {violation}.");
    }

    [GeneratedRegex("^(on|base$|src$|ping$)", RegexOptions.IgnoreCase)]
    private static partial Regex DangerousAttribute();

    [GeneratedRegex(@"^\s*(on|style)|href", RegexOptions.IgnoreCase)]
    private static partial Regex DangerousTarget();

    [GeneratedRegex("^(style|fill|stroke|filter|mask|clip-path|marker-.*|cursor|from|to|by|values)$")]
    private static partial Regex CssAttribute();

    [GeneratedRegex(@"\\(?:([0-9a-fA-F]{1,6})\s?|(.))")]
    private static partial Regex Escape();

    [GeneratedRegex(
        """@import|(image|image-set|src|expression)\(|url\((?!\s*['"]?(#|data:(?!image/svg|text)))""",
        RegexOptions.IgnoreCase)]
    private static partial Regex Load();

    private sealed class SquareFonts : ISvgFonts
    {
        public string? FindMissing(string text) => null;

        public double Measure(string text, SvgFont font) => text.Length;

        public SvgEmoji? DrawEmoji(string character) => new([], 1, 1);
    }
}
