using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Computes the lengths that use <c>calc()</c>, and records the content that vanishes without them.</summary>
internal sealed class SvgSizes(SvgDocument document, SvgStyles styles, SvgFeatures features)
{
    /// <summary>The properties that give a shape its area.</summary>
    public static readonly string[] Extents = ["width", "height", "r", "rx", "ry"];

    // The font size is first, because the other lengths can depend on it.
    private static readonly string[] Inherited = ["font-size", "stroke-width"];

    public void Apply(List<SvgElement> elements)
    {
        foreach (var element in elements)
        {
            var names = Inherited.Concat(GetGeometry(element)).Where(features.Computes);
            var unknown = names.Where(name => !TryCompute(element, name)).ToList();
            if (unknown.Exists(name => Vanishes(element, name))) document.AddWrong(element, SvgGap.Size);
        }
    }

    private static string[] GetGeometry(SvgElement element) => element.Name switch
    {
        "rect" or "image" => ["x", "y", "width", "height"],
        "circle" => ["cx", "cy", "r"],
        "ellipse" => ["cx", "cy", "rx", "ry"],
        _ => [],
    };

    // Returns false if a function remains that may apply to the element.
    private bool TryCompute(SvgElement element, string name)
    {
        if (styles.Find(element, name) is not { } value || !CssMath.IsFunction(value)) return styles.IsExact(name);
        var length = CssMath.Evaluate(value, operand => ParseOperand(element, name, operand));
        if (!float.IsFinite(length)) return false;
        var isPosition = name is "x" or "y" or "cx" or "cy";
        styles.Override(element, name, FormattableString.Invariant($"{(isPosition ? length : Math.Max(length, 0))}px"));
        return true;
    }

    private bool Vanishes(SvgElement element, string name)
    {
        var fallback = styles.FindAll(element, name).LastOrDefault(value => !CssMath.IsFunction(value));
        if (fallback is null) return Extents.Contains(name);
        return (Extents.Contains(name) || Inherited.Contains(name)) && SvgStyles.ParseLength(fallback, 1, 1) == 0;
    }

    private float ParseOperand(SvgElement element, string name, string operand)
    {
        var size = styles.Size;
        if (operand is [.. var number, 'v', var side and ('w' or 'h')])
            return SvgStyles.ParseLength(number + "%", (float)(side == 'w' ? size.Width : size.Height), 0);
        if (name != "font-size") return styles.GetLength(element, operand, GetWhole(element, name));
        var inherited = styles.GetFontSize(element.Parent);
        return SvgStyles.ParseLength(operand, inherited, inherited);
    }

    private float GetWhole(SvgElement element, string name)
    {
        // Each use element gives such a symbol another size.
        var owner = styles.FindViewportOwner(element);
        if (owner is { Name: "symbol" } && !owner.Attributes.ContainsKey("viewBox")) return float.NaN;
        var viewport = styles.GetViewport(element);
        return name switch
        {
            "x" or "cx" or "rx" or "width" => viewport.X,
            "y" or "cy" or "ry" or "height" => viewport.Y,
            _ => viewport.Length() / MathF.Sqrt(2),
        };
    }
}
