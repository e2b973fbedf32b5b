using System.Text;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Svg;

namespace Millrace.Imaging.Svg;

/// <summary>
/// A parsed SVG, without its document type, comments, processing instructions and content in other namespaces.
/// </summary>
public sealed class SvgDocument
{
    /// <summary>The maximum number of SVG images that can be embedded in one another.</summary>
    public const int NestingMax = 4;

    private int _ids;

    internal SvgDocument(SvgElement root) => Root = root;

    public SvgElement Root { get; internal set; }

    /// <summary>The features that the steps so far have removed or found to be unsupported.</summary>
    public ImageWarnings Warnings { get; set; }

    /// <summary>The elements whose content will not be drawn. They may be invisible anyway.</summary>
    public List<SvgGap> Gaps { get; } = [];

    public SvgSize Size => SvgSize.FromRoot(Root.Get);

    /// <summary>The definitions that rewriting has added, or null. No selector matches them.</summary>
    internal SvgElement? Definitions { get; private set; }

    /// <summary>Records an element that would be drawn, but with a different meaning.</summary>
    internal void AddWrong(SvgElement element, string reason, ImageWarnings warning = ImageWarnings.SvgCss)
    {
        Gaps.Add(new(element, reason, IsDrawn: true));
        Warnings |= warning;
    }

    /// <summary>Adds an element with a new ID to <see cref="Definitions"/>.</summary>
    internal SvgElement Define(string name)
    {
        Definitions ??= new("defs", Root);
        var element = Definitions.Append(name);
        Refer(element);
        return element;
    }

    /// <summary>Returns a reference to an element, which receives an ID if it has none.</summary>
    internal string Refer(SvgElement element)
    {
        element.Attributes.TryAdd("id", FormattableString.Invariant($"millrace-{_ids++}"));
        return "#" + element.Get("id");
    }

    /// <summary>Serializes the document as UTF-8.</summary>
    public byte[] ToBytes()
    {
        var xml = new StringBuilder();
        Root.WriteTo(xml);
        return Encoding.UTF8.GetBytes(xml.ToString());
    }
}
