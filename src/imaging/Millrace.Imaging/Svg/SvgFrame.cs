using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Svg.Css;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Nests a drawing in a frame, which has the properties that browsers apply to the root element as a box: its size,
/// background and transform. A framed drawing can be nested further without changing its appearance.
/// </summary>
internal static class SvgFrame
{
    /// <summary>The default font size of browsers. The default of librsvg is 12.</summary>
    public const double FontSize = 16;

    private const string ScopeMark = "data-millrace-scope";
    private const string RootMark = "data-millrace-root";

    /// <summary>Returns whether <see cref="Create"/> needs a property of the root element.</summary>
    public static bool Uses(string property) =>
        property is "background" or "background-color" or "transform" or "transform-origin";

    /// <summary>Restricts selectors to the drawing. The specificity of each increases by the same amount.</summary>
    public static string Scope(string selectors) => string.Join(
        ',',
        CssText.SplitSelectors(selectors).Select(
            selector => $"[{ScopeMark}] {selector.Replace(":root", $"[{RootMark}]", StringComparison.Ordinal)}"));

    /// <summary>Returns the frame, which has a viewBox and its exact width and height in pixels.</summary>
    /// <param name="style">The declarations that apply to the root element, in ascending priority.</param>
    public static SvgElement Create(SvgElement root, SvgSize size, List<CssDeclaration> style)
    {
        var frame = new SvgElement("svg", parent: null);
        SetSize(frame, size);
        frame.Attributes["overflow"] = "visible";
        frame.Attributes["font-size"] = Invariant($"{FontSize}");
        AddBackground(frame, style);
        var scope = AddTransform(frame, root, size, style);
        scope.Attributes[ScopeMark] = root.Attributes[RootMark] = "";
        scope.Children.Add(root);

        // A root element ignores its position.
        foreach (var name in ((string[])["x", "y"]).Where(root.Attributes.ContainsKey)) root.Attributes[name] = "0";
        SetSize(root, size);
        // librsvg would otherwise prefer a size from a style sheet.
        root.Override("width", root.Get("width"));
        root.Override("height", root.Get("height"));
        return frame;
    }

    private static void SetSize(SvgElement element, SvgSize size)
    {
        var box = SvgSize.ParseViewBox(element.Get("viewBox")) ?? [0, 0, size.Width, size.Height];
        element.Attributes["width"] = Invariant($"{size.Width}px");
        element.Attributes["height"] = Invariant($"{size.Height}px");
        element.Attributes["viewBox"] = Invariant($"{box[0]} {box[1]} {box[2]} {box[3]}");
    }

    // The last fill that librsvg can parse takes effect.
    private static void AddBackground(SvgElement frame, List<CssDeclaration> style)
    {
        var fills = style.Where(each => each.Name is "background" or "background-color")
            .Select(each => new CssDeclaration("fill", each.Value)).ToList();
        if (fills.Count == 0) return;
        frame.Append("rect", ("x", "-100%"), ("y", "-100%"), ("width", "300%"), ("height", "300%"), ("fill", "none"))
            .AddStyle(fills);
    }

    // Browsers transform the root around its center, after clipping it. Returns the parent of the root.
    private static SvgElement AddTransform(SvgElement frame, SvgElement root, SvgSize size, List<CssDeclaration> style)
    {
        var transforms = style.FindAll(each => each.Name == "transform");
        if (!root.Attributes.Remove("transform", out var attribute) && transforms.Count == 0) return frame.Append("g");
        var origin = style.FindLast(each => each.Name == "transform-origin").Value ?? root.Get("transform-origin");
        var (x, y) = SvgFeatures.IsTopLeft(origin) ? (0, 0) : (size.Width / 2, size.Height / 2);
        var transformed = frame.Append("g", ("transform", Invariant($"translate({x} {y})"))).Append("g");
        // librsvg would prefer the attribute to the property.
        if (transforms.Count > 0) transformed.AddStyle(transforms);
        else transformed.Attributes["transform"] = attribute!;
        root.Override("transform", "none");
        root.Override("overflow", "hidden");
        return transformed.Append("g", ("transform", Invariant($"translate({-x} {-y})")));
    }
}
