using System.Xml;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Watches the HTML that <see cref="SvgReader"/> skips, and sets <see cref="SvgElement.ShowsHtml"/>.</summary>
internal sealed class ForeignContent
{
    private static readonly HashSet<string> Pictures = CssText.CreateSet("img svg video input button hr");

    private SvgElement? _container;
    private int _depth;
    private bool _isInCode;

    /// <param name="element">The element that was created for the current node, or null if there is none.</param>
    public void Visit(XmlReader xml, SvgElement? element)
    {
        if (xml.Depth <= _depth) _container = null;
        if (_container is not null) _container.ShowsHtml |= IsVisible(xml);
        else if (element?.Name == "foreignObject") (_container, _depth) = (element, xml.Depth);
    }

    private bool IsVisible(XmlReader xml)
    {
        if (xml.NodeType is XmlNodeType.Text or XmlNodeType.CDATA) return !_isInCode;
        var isStart = xml.NodeType == XmlNodeType.Element;
        _isInCode = isStart && xml.LocalName is "style" or "script";
        if (!isStart) return false;
        var style = xml.GetAttribute("style") ?? "";
        return Pictures.Contains(xml.LocalName) || style.Contains("background", StringComparison.Ordinal);
    }
}
