using System.Text;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// An element in the SVG namespace. LINQ to XML is not used because it retains every name that it has seen, and because
/// it needs quadratic time to remove many nodes.
/// </summary>
public sealed class SvgElement(string name, SvgElement? parent)
{
    private const string NeutralStyle =
        "font-size:1em;font-family:inherit;font-weight:inherit;fill:inherit;stroke:inherit";

    /// <summary>The attributes that can hold a reference. The first takes precedence.</summary>
    public static IReadOnlyList<string> ReferenceAttributes { get; } = ["href", "xlink:href"];

    /// <summary>The name without a prefix.</summary>
    public string Name { get; internal set; } = name;

    public SvgElement? Parent => parent;

    /// <summary>The attributes. The only prefixes in their names are <c>xlink:</c> and <c>xml:</c>.</summary>
    public OrderedDictionary<string, string> Attributes { get; } = [];

    /// <summary>Whether the element displays the image that it refers to.</summary>
    public bool IsImage => Name is "image" or "feImage";

    /// <summary>Whether the element is a <c>foreignObject</c> whose HTML shows something.</summary>
    internal bool ShowsHtml { get; set; }

    /// <summary>The HTML of a <c>foreignObject</c>, as the children of an element. It is never written.</summary>
    internal SvgElement? Html { get; set; }

    /// <summary>The content. Each item is an <see cref="SvgElement"/> or a string.</summary>
    internal List<object> Children { get; } = [];

    /// <summary>The URL that the element refers to, or an empty string.</summary>
    internal string Reference => (Attributes.GetValueOrDefault("href") ?? Get("xlink:href")).Trim();

    internal string Text => string.Concat(Children.OfType<string>());

    /// <summary>The declarations of the style attribute.</summary>
    internal IEnumerable<CssDeclaration> Style => CssDeclaration.From(CssParser.Parse(Get("style")));

    /// <summary>Returns the value of an attribute, or an empty string if it is missing.</summary>
    public string Get(string attribute) => Attributes.TryGetValue(attribute, out var value) ? value : "";

    /// <summary>Returns this element and its descendants in document order.</summary>
    public List<SvgElement> Flatten()
    {
        List<SvgElement> all = [];
        AddTo(all);
        return all;
    }

    /// <summary>Appends a new child element and returns it.</summary>
    internal SvgElement Append(string childName, params (string Name, string Value)[] attributes)
    {
        var child = new SvgElement(childName, this);
        foreach (var (attribute, value) in attributes) child.Attributes[attribute] = value;
        Children.Add(child);
        return child;
    }

    /// <summary>Creates a span that looks like its parent, whatever the style sheets say about spans.</summary>
    internal static SvgElement CreateSpan(SvgElement owner) => new("tspan", owner)
    {
        Attributes = { ["style"] = NeutralStyle },
    };

    /// <summary>Appends the result of <see cref="CreateSpan"/> and returns it.</summary>
    internal SvgElement AppendSpan(params (string Name, string Value)[] attributes)
    {
        var span = CreateSpan(this);
        foreach (var (attribute, value) in attributes) span.Attributes[attribute] = value;
        Children.Add(span);
        return span;
    }

    /// <summary>Sets a property so that no style sheet can change it.</summary>
    /// <remarks>librsvg ignores some lists that are marked as important, so the property is set twice.</remarks>
    internal void Override(string property, string value) =>
        AddStyle([new(property, value), new(property, value, IsImportant: true)]);

    /// <summary>Returns the value that <see cref="Override"/> has set, or null.</summary>
    internal string? FindOverride(string property) =>
        Style.LastOrDefault(each => each.Name == property && each.IsImportant).Value;

    /// <summary>Adds declarations that override the existing ones in the style attribute.</summary>
    internal void AddStyle(IEnumerable<CssDeclaration> declarations) =>
        Attributes["style"] = string.Join(';', Style.Concat(declarations));

    internal void WriteTo(StringBuilder xml)
    {
        xml.Append('<').Append(Name);
        if (parent is null) xml.Append($" xmlns=\"{SvgReader.SvgNamespace}\" xmlns:xlink=\"{SvgReader.XLink}\"");
        foreach (var (attribute, value) in Attributes)
        {
            xml.Append(' ').Append(attribute).Append("=\"");
            Escape(xml, value, "&<>\r\n\t\"");
            xml.Append('"');
        }
        xml.Append('>');
        foreach (var child in Children)
        {
            if (child is SvgElement element) element.WriteTo(xml);
            else Escape(xml, (string)child, "&<>\r");
        }
        xml.Append("</").Append(Name).Append('>');
    }

    private static void Escape(StringBuilder xml, ReadOnlySpan<char> text, ReadOnlySpan<char> special)
    {
        while (text.IndexOfAny(special) is >= 0 and var at)
        {
            xml.Append(text[..at]).Append("&#").Append((int)text[at]).Append(';');
            text = text[(at + 1)..];
        }
        xml.Append(text);
    }

    private void AddTo(List<SvgElement> all)
    {
        all.Add(this);
        foreach (var child in Children.OfType<SvgElement>()) child.AddTo(all);
    }
}
