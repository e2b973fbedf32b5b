using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>The appearance of the text in an HTML element.</summary>
internal sealed partial class HtmlStyle
{
    private static readonly HashSet<string> Inherited = CssText.CreateSet(
        "color font-family font-weight font-style white-space visibility baseline-shift direction list-style-type");

    // Each name includes those that start with it and a hyphen. They are applied, or do not change the words.
    private static readonly HashSet<string> Known = CssText.CreateSet(
        """
        color font white-space visibility baseline-shift direction display opacity vertical-align text-decoration
        text-align text-rendering text-shadow text-wrap text-size line letter word overflow-wrap box border outline
        margin padding width height min max position align justify table pointer-events cursor orphans widows caret tap
        user scrollbar tab transition fill stroke
        """);

    private readonly Dictionary<string, string> _values;

    /// <summary>Creates the style outside of all elements.</summary>
    public HtmlStyle(float size) => (_values, Size) = ([], size);

    /// <param name="own">The values that are declared for the element.</param>
    public HtmlStyle(HtmlStyle outer, Dictionary<string, string> own)
    {
        _values = new(outer._values);
        foreach (var (name, value) in own.Where(each => Inherited.Contains(each.Key))) _values[name] = value;
        if (own.GetValueOrDefault("vertical-align") is { } shift and ("sub" or "super"))
            _values["baseline-shift"] = shift;
        var size = SvgStyles.ParseLength(own.GetValueOrDefault("font-size", ""), outer.Size, outer.Size);
        Size = float.IsFinite(size) ? size : outer.Size;
        Opacity = outer.Opacity * CssColors.ParseOpacity(own.GetValueOrDefault("opacity"));
        Lines = [.. outer.Lines.Union(own.GetValueOrDefault("text-decoration", "none").Split(' ')).Except(["none"])];
        var background = own.GetValueOrDefault("background-color", "none");
        Backgrounds = CssColors.GetAlpha(background) > 0 ? [.. outer.Backgrounds, background] : outer.Backgrounds;
    }

    public float Size { get; }

    public float Opacity { get; } = 1;

    /// <summary>The colors behind the text, outermost first.</summary>
    public string[] Backgrounds { get; } = [];

    public SvgFont Font => SvgStyles.CreateFont(Find);

    /// <summary>Whether the text means the same without this style.</summary>
    public bool IsPlain => Opacity * Size * CssColors.GetAlpha(Find("color") ?? "") > 0
        && Find("visibility") is null or "visible" && !Lines.Contains("line-through") && Find("baseline-shift") is null
        && Array.TrueForAll(Backgrounds, White().IsMatch);

    private string[] Lines { get; } = [];

    /// <summary>Returns whether a declaration is applied, or cannot change what a text says.</summary>
    public static bool IsSupported(string name, string value)
    {
        if (name == "background-color") return Color().IsMatch(value);
        if (CssProperties.IsInFamily(name, Known)) return !SvgFeatures.HasUnsupportedFunction(value);
        return name.StartsWith('-') || value is "0px" or "disc" || CssProperties.IsDefault(value);
    }

    public string? Find(string name) => _values.GetValueOrDefault(name);

    /// <summary>Returns the declarations that give SVG text this appearance.</summary>
    public IEnumerable<CssDeclaration> ToSvg()
    {
        foreach (var (name, value) in _values.Where(each => each.Key != "direction")) yield return new(name, value);
        yield return new("font-size", Invariant($"{Size}px"));
        if (Opacity < 1) yield return new("fill-opacity", Invariant($"{Opacity}"));
        if (Lines.Length > 0) yield return new("text-decoration", string.Join(' ', Lines));
        if (_values.ContainsKey("color")) yield return new("fill", "currentColor");
    }

    [GeneratedRegex(@"^(?:#?\w+|(?:rgb|hsl)a?\([^()]*\))$")]
    private static partial Regex Color();

    [GeneratedRegex(@"^(?:white|#[fF]{3}|#[fF]{6}|rgb\(255[, ]+255[, ]+255\))$")]
    private static partial Regex White();
}
