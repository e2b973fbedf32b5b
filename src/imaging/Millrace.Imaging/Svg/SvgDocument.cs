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

    internal SvgDocument(SvgElement root) => Root = root;

    public SvgElement Root { get; internal set; }

    /// <summary>The features that the steps so far have removed or found to be unsupported.</summary>
    public ImageWarnings Warnings { get; set; }

    /// <summary>The elements whose content will not be drawn. They may be invisible anyway.</summary>
    public List<SvgGap> Gaps { get; } = [];

    public SvgSize Size => SvgSize.FromRoot(Root.Get);

    /// <summary>Serializes the document as UTF-8.</summary>
    public byte[] ToBytes()
    {
        var xml = new StringBuilder();
        Root.WriteTo(xml);
        return Encoding.UTF8.GetBytes(xml.ToString());
    }
}
