using System.Numerics;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Combines the transform properties of CSS, including their origin, into the attribute.</summary>
internal sealed class SvgTransforms(SvgDocument document, SvgStyles styles)
{
    public static readonly string[] Properties =
        ["transform", "transform-origin", "transform-box", "translate", "rotate", "scale", "offset-path"];

    private static readonly string[] Separate = ["translate", "rotate", "scale"];
    private static readonly string[] Centers = ["center", "center center", "50%", "50% 50%"];

    private static readonly HashSet<string> Transformable = CssText.CreateSet(
        "g a svg switch use path rect circle ellipse line polyline polygon text image foreignObject clipPath");

    private readonly SvgGeometry _geometry = new(styles);

    /// <param name="elements">The elements in document order. A group's box depends on those inside it.</param>
    public void Apply(List<SvgElement> elements)
    {
        foreach (var element in Enumerable.Reverse(elements).Where(each => Transformable.Contains(each.Name)))
        {
            if (element.Parent is null) CheckRoot(element);
            else if (!TryRewrite(element)) document.AddWrong(element, SvgGap.Transform);
        }
    }

    // SvgFrame applies the transform of the root element, around its center or its top left corner.
    private void CheckRoot(SvgElement root)
    {
        var origin = styles.Find(root, "transform-origin") ?? "center";
        var hasOtherOrigin = !Centers.Contains(origin) && !SvgFeatures.IsTopLeft(origin) && GetList(root).Length > 0;
        if (hasOtherOrigin || GetSeparateList(root).Length > 0 || GetList(root).Contains('%'))
            document.Warnings |= ImageWarnings.SvgCss;
    }

    private bool TryRewrite(SvgElement element)
    {
        if (styles.Find(element, "offset-path") is not (null or "none")) return false;
        var list = GetSeparateList(element) + GetList(element);
        var origin = GetOrigin(element);
        var boxName = GetBoxName(element);
        var isPlainAttribute = list == element.Get("transform") && origin is null && boxName == "view-box";
        if (list.Length == 0 || isPlainAttribute) return true;
        var box = _geometry.GetBox(element, boxName);
        if (SvgTransformList.Parse(list, box?.Size) is not { } matrix) return !MayBeValid(list);
        if (GetCenter(element, origin, box, matrix) is not { } center) return false;
        Write(element, Matrix3x2.CreateTranslation(-center) * matrix * Matrix3x2.CreateTranslation(center));
        return true;
    }

    // Only the attribute can have lengths without a unit.
    private string? GetOrigin(SvgElement element)
    {
        var origin = styles.Find(element, "transform-origin");
        var lacksUnit = CssText.SplitWords(origin ?? "").Any(word => word != "0" && char.IsAsciiDigit(word[^1]));
        return lacksUnit ? element.Attributes.GetValueOrDefault("transform-origin") : origin;
    }

    private string GetBoxName(SvgElement element) =>
        styles.Find(element, "transform-box") is [.., '-', 'b', 'o', 'x'] name ? name : "view-box";

    private static bool MayBeValid(string list) => list.Contains('%') || SvgFeatures.HasUnsupportedFunction(list);

    // Returns null if the center matters and is unknown. Browsers ignore an invalid origin.
    private Vector2? GetCenter(SvgElement element, string? origin, SvgBox? box, Matrix3x2 matrix)
    {
        if ((matrix with { M31 = 0, M32 = 0 }).IsIdentity) return Vector2.Zero;
        if (box is not { } known || SvgFeatures.HasUnsupportedFunction(origin ?? "")) return null;
        var center = _geometry.GetPoint(element, CssText.SplitWords(origin ?? "0 0"), known);
        return float.IsFinite(center.X + center.Y) ? center : known.Min;
    }

    private string GetList(SvgElement element) => styles.Find(element, "transform") switch
    {
        "none" or "initial" => "",
        { } list when list.Contains('(') && !SvgTransformList.LacksUnit(list) => list,
        _ => SvgTransformList.IsAttribute(element.Get("transform")) ? element.Get("transform") : "",
    };

    private string GetSeparateList(SvgElement element) => string.Concat(
        from name in Separate
        let function = $"{name}({styles.Find(element, name)})"
        where function.Any(char.IsAsciiDigit) && !SvgTransformList.LacksUnit(function)
        select function);

    private static void Write(SvgElement element, Matrix3x2 m)
    {
        var matrix = FormattableString.Invariant($"matrix({m.M11},{m.M12},{m.M21},{m.M22},{m.M31},{m.M32})");
        element.Attributes["transform"] = matrix;
        element.Override("transform", matrix);
    }
}
