using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Computes the lengths that librsvg cannot, and records each one for which that is impossible.</summary>
internal sealed class SvgSizes(SvgDocument document, SvgStyles styles, SvgFeatures features)
{
    // The font size is first, because the other lengths can depend on it. The last three are lists.
    private static readonly string[] Properties =
        ["font-size", "stroke-width", "stroke-dashoffset", "stroke-dasharray", "filter", "font"];

    private static readonly string[] Horizontal = ["x", "x1", "x2", "dx", "cx", "fx", "rx", "width", "markerWidth"];
    private static readonly string[] Vertical = ["y", "y1", "y2", "dy", "cy", "fy", "ry", "height", "markerHeight"];

    private static readonly HashSet<string> Unsigned = CssText.CreateSet("font-size stroke-width width height r rx ry");

    // CSS can set the geometry of these elements. Others have only attributes.
    private static readonly HashSet<string> Shapes = CssText.CreateSet("rect circle ellipse image use");

    // The lengths of the remaining elements, such as masks, depend on the element that refers to them.
    private static readonly HashSet<string> Positioned = CssText.CreateSet("svg line text tspan foreignObject");

    public void Apply()
    {
        string[] all = [.. Properties, .. Horizontal, .. Vertical, "r"];
        var names = Array.FindAll(all, features.Computes);
        if (names.Length == 0) return;
        if (!styles.IsExact(each => names.Contains(each.Name) && CssMath.IsComputed(each.Value)))
            document.AddWrong(document.Root, SvgGap.Size);
        foreach (var element in document.Root.Flatten())
        {
            foreach (var name in names)
            {
                if (FindValue(element, name) is { } value && CssMath.IsComputed(value)) Compute(element, name, value);
            }
        }
    }

    private static bool IsAttribute(SvgElement element, string name) =>
        !Properties.Contains(name) && !Shapes.Contains(element.Name);

    private string? FindValue(SvgElement element, string name)
    {
        if (IsAttribute(element, name)) return element.Parent is null ? null : element.Get(name);
        var isList = name is "stroke-dasharray" or "filter" or "font";
        return styles.FindAll(element, name)
            .LastOrDefault(value => isList || !CssMath.IsComputed(value) || !CssMath.IsInvalid(value));
    }

    private void Compute(SvgElement element, string name, string value)
    {
        if (IsAttribute(element, name) && !Positioned.Contains(element.Name))
        {
            document.AddWrong(document.Root, SvgGap.Size);
            return;
        }
        var length = CssMath.Evaluate(value, operand => ParseOperand(element, name, operand));
        // Chromium splits the positions of a text at every space, even inside a function.
        var isSplit = element.Name is "text" or "tspan" && !Properties.Contains(name) && value.Contains(' ');
        if (!float.IsFinite(length) || isSplit)
        {
            document.AddWrong(element, SvgGap.Size);
            return;
        }
        var pixels = FormattableString.Invariant($"{(Unsigned.Contains(name) ? Math.Max(length, 0) : length)}px");
        element.Attributes[name] = pixels;
        styles.Override(element, name, pixels);
    }

    private float ParseOperand(SvgElement element, string name, string operand)
    {
        if (operand.Split('v') is [var number, var side])
            return SvgStyles.ParseLength(number + "%", (float)GetScreenSide(side), 0);
        if (name != "font-size") return styles.GetLength(element, operand, GetWhole(element, name));
        var inherited = styles.GetFontSize(element.Parent);
        return SvgStyles.ParseLength(operand, inherited, inherited);
    }

    private double GetScreenSide(string side) => side switch
    {
        "w" => styles.Size.Width,
        "h" => styles.Size.Height,
        "min" => Math.Min(styles.Size.Width, styles.Size.Height),
        "max" => Math.Max(styles.Size.Width, styles.Size.Height),
        _ => double.NaN,
    };

    private float GetWhole(SvgElement element, string name)
    {
        // Each use element gives such a symbol another size.
        var owner = styles.FindViewportOwner(element);
        if (owner is { Name: "symbol" } && !owner.Attributes.ContainsKey("viewBox")) return float.NaN;
        var viewport = styles.GetViewport(element);
        if (Horizontal.Contains(name)) return viewport.X;
        return Vertical.Contains(name) ? viewport.Y : viewport.Length() / MathF.Sqrt(2);
    }
}
