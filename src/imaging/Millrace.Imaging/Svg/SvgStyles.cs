using System.Globalization;
using System.Numerics;
using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Computes the properties of elements on demand. It does not notice later changes of their style.</summary>
/// <param name="size">The size of the drawing.</param>
internal sealed class SvgStyles(List<CssItem> rules, SvgSize size, long budget)
{
    // Browsers accept these properties only in CSS.
    private static readonly HashSet<string> NoAttributes = CssText.CreateSet(
        """
        transform transform-box translate rotate scale offset-path offset mask-image mask-mode text-transform
        white-space
        """);

    private readonly Dictionary<string, SvgCascade> _cascades = [];
    private readonly Dictionary<SvgElement, List<CssDeclaration>> _inline = [];
    private readonly Dictionary<(SvgElement, string), string?> _values = [];
    private long _budget = budget;

    /// <summary>The remaining work. Once it is negative, rules are skipped and nothing more is rewritten.</summary>
    public long Budget => _budget;

    public SvgSize Size => size;

    /// <summary>Deducts from the budget, and returns whether that was possible.</summary>
    public bool Spend(long cost) => (_budget -= cost) >= 0;

    /// <summary>Returns whether all rules that set a property have supported selectors.</summary>
    public bool IsExact(string name) => GetCascade(name).IsExact;

    /// <summary>Returns whether all rules with some declarations have supported selectors.</summary>
    public bool IsExact(Func<CssDeclaration, bool> isRelevant) => Select(isRelevant).IsExact;

    /// <summary>Returns the value that CSS or an attribute gives the element itself, or null.</summary>
    public string? Find(SvgElement element, string name)
    {
        if (_values.TryGetValue((element, name), out var known)) return known;
        var declared = FindAll(element, name).LastOrDefault();
        return _values[(element, name)] = declared is "inherit" or "unset" ? null : declared;
    }

    /// <summary>Returns the values that are declared for the element itself, in ascending priority.</summary>
    public IEnumerable<string> FindAll(SvgElement element, string name)
    {
        if (!_inline.TryGetValue(element, out var inline)) _inline[element] = inline = [.. element.Style];
        var declared = GetCascade(name).Find(element, inline, ref _budget).SelectMany(Expand)
            .Where(each => each.Name == name).Select(each => each.Value);
        if (NoAttributes.Contains(name) || !element.Attributes.TryGetValue(name, out var attribute)) return declared;
        return declared.Prepend(CssAliases.Resolve(new(name, attribute.Trim())).Value);
    }

    /// <summary>Sets a property of an element, so that <see cref="Find"/> returns the new value.</summary>
    public void Override(SvgElement element, string name, string value) =>
        element.Override(name, _values[(element, name)] = value);

    /// <summary>Selects some declarations of the document's rules for <see cref="Match"/>.</summary>
    public SvgCascade Select(Func<CssDeclaration, bool> isRelevant) => Select(rules, isRelevant);

    /// <summary>Selects some declarations of any rules for <see cref="Match"/>.</summary>
    public SvgCascade Select(List<CssItem> candidates, Func<CssDeclaration, bool> isRelevant) =>
        new(candidates, isRelevant, ref _budget);

    /// <summary>Returns the selected declarations whose rules match an element.</summary>
    public List<CssDeclaration> Match(SvgCascade cascade, SvgElement element) => cascade.Find(element, [], ref _budget);

    /// <summary>Like <see cref="Match"/>, but includes the style attribute.</summary>
    public List<CssDeclaration> Cascade(SvgCascade cascade, SvgElement element) => cascade.Find(element, ref _budget);

    /// <summary>Returns the value of the element or of its nearest ancestor that has one, or null.</summary>
    public string? Inherit(SvgElement element, string name) =>
        Spend(1) ? Find(element, name) ?? (element.Parent is { } parent ? Inherit(parent, name) : null) : null;

    public SvgFont GetFont(SvgElement element) => CreateFont(name => Inherit(element, name));

    /// <param name="find">Returns the value of a property, or null.</param>
    public static SvgFont CreateFont(Func<string, string?> find)
    {
        var weight = find("font-weight");
        if (!int.TryParse(weight, CultureInfo.InvariantCulture, out var number))
            number = weight is "bold" or "bolder" ? 700 : 400;
        var isItalic = find("font-style") is "italic" or "oblique";
        return new(find("font-family") ?? "Times New Roman", Math.Clamp(number, 100, 1_000), isItalic);
    }

    public float GetFontSize(SvgElement? element)
    {
        if (element is null || !Spend(1)) return (float)SvgFrame.FontSize;
        var inherited = GetFontSize(element.Parent);
        var own = ParseLength(Find(element, "font-size") ?? "", inherited, inherited);
        return float.IsNaN(own) ? inherited : own;
    }

    /// <summary>Converts a length of an element to user units. Returns NaN if the length is invalid.</summary>
    /// <param name="whole">The length to which a percentage refers.</param>
    public float GetLength(SvgElement element, string text, float whole) =>
        ParseLength(text, whole, text.EndsWith("em", StringComparison.Ordinal) ? GetFontSize(element) : 0);

    public SvgElement? FindViewportOwner(SvgElement element)
    {
        var owner = element.Parent;
        while (owner is { Name: not ("svg" or "symbol") } && Spend(1)) owner = owner.Parent;
        return owner;
    }

    /// <summary>Returns the size to which the percentages of an element refer.</summary>
    public Vector2 GetViewport(SvgElement element)
    {
        var owner = FindViewportOwner(element);
        if (SvgSize.ParseViewBox(owner?.Get("viewBox") ?? "") is [_, _, var width, var height])
            return new((float)width, (float)height);
        if (owner?.Parent is null) return new((float)size.Width, (float)size.Height);
        var outer = GetViewport(owner);
        return new(
            GetLength(owner, Find(owner, "width") ?? "100%", outer.X),
            GetLength(owner, Find(owner, "height") ?? "100%", outer.Y));
    }

    /// <summary>Converts a length to user units. Returns NaN if the length is invalid.</summary>
    public static float ParseLength(string text, float whole, float fontSize)
    {
        var digits = text.AsSpan().LastIndexOfAnyInRange('0', '9') + 1;
        if (!float.TryParse(text.AsSpan(0, digits), CultureInfo.InvariantCulture, out var number)) return float.NaN;
        return number * text[digits..].Trim() switch
        {
            "%" => whole / 100,
            "em" => fontSize,
            var unit => (float)(SvgSize.ParseLength("1" + unit) ?? double.NaN),
        };
    }

    private static IEnumerable<CssDeclaration> Expand(CssDeclaration declaration) =>
        CssAliases.ExpandFont(CssAliases.Resolve(declaration));

    private SvgCascade GetCascade(string name)
    {
        if (_cascades.TryGetValue(name, out var cascade)) return cascade;
        var alias = name switch
        {
            "text-decoration" => "text-decoration-line",
            "font-family" or "font-size" or "font-style" or "font-weight" => "font",
            _ => name,
        };
        return _cascades[name] = new(rules, each => each.Name == name || each.Name == alias, ref _budget);
    }
}
