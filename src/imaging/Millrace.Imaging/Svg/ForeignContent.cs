using System.Xml;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Watches the HTML that <see cref="SvgReader"/> skips, and sets <see cref="SvgElement.ShowsHtml"/> and
/// <see cref="SvgElement.Html"/>.
/// </summary>
internal sealed class ForeignContent
{
    private static readonly HashSet<string> Pictures = CssText.CreateSet("img svg video input button hr");

    private static readonly (string Attribute, string Property)[] Presentation =
        [("color", "color"), ("bgcolor", "background-color"), ("face", "font-family"), ("dir", "direction")];

    private readonly List<SvgElement> _open = [];
    private SvgElement? _container;
    private int _depth;
    private bool _isInCode;

    /// <param name="element">The element that was created for the current node, or null if there is none.</param>
    public void Visit(XmlReader xml, SvgElement? element)
    {
        if (xml.Depth <= _depth) _container = null;
        if (_container is not null)
        {
            _container.ShowsHtml |= IsVisible(xml);
            Record(xml);
        }
        else if (element?.Name == "foreignObject")
        {
            (_container, _depth) = (element, xml.Depth);
            _open.Clear();
            _open.Add(element.Html = new("html", element));
        }
    }

    /// <summary>Returns the kept attributes of the current element. Those of presentation become CSS.</summary>
    public static (string Name, string Value)[] GetAttributes(XmlReader xml)
    {
        var presentation = Presentation.Where(each => xml[each.Attribute] is not null)
            .Select(each => $"{each.Property}:{xml[each.Attribute]};");
        var style = (xml["hidden"] is null ? "" : "display:none;") + string.Concat(presentation) + xml["style"];
        return [("style", style), ("class", xml["class"] ?? ""), ("id", xml["id"] ?? "")];
    }

    private void Record(XmlReader xml)
    {
        var level = xml.Depth - _depth;
        _open.RemoveRange(level, _open.Count - level);
        if (xml.NodeType == XmlNodeType.Element) _open.Add(_open[^1].Append(xml.LocalName, GetAttributes(xml)));
        else if (xml.HasValue && !_isInCode) _open[^1].Children.Add(xml.Value);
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
