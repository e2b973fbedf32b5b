using System.Numerics;
using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Combines the transform properties of CSS, including their origin, into the attribute.</summary>
internal sealed partial class SvgTransforms(SvgDocument document, SvgStyles styles)
{
    /// <summary>The properties that are combined with <c>transform</c>.</summary>
    public static readonly string[] Modifiers =
        ["transform-origin", "transform-box", "translate", "rotate", "scale", "offset", "offset-path"];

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
        var hasOtherOrigin = !Centers.Contains(origin) && !SvgFeatures.IsTopLeft(origin);
        var list = GetList(root);
        var unapplied = GetSeparateList(root) + (hasOtherOrigin || MayBeValid(list) ? list : "");
        if (SvgTransformList.Parse(unapplied, Vector2.One) is not { IsIdentity: true })
            document.AddWrong(root, SvgGap.Transform);
    }

    private bool TryRewrite(SvgElement element)
    {
        if (FollowsPath(element)) return false;
        var list = ResolveFontUnits(element, GetSeparateList(element) + GetList(element));
        var origin = GetOrigin(element);
        var boxName = GetBoxName(element);
        var isPlainAttribute = list == element.Get("transform") && origin is null && boxName == "view-box";
        if (list.Length == 0 || isPlainAttribute) return true;
        var box = _geometry.GetBox(element, boxName);
        if (SvgTransformList.Parse(list, box?.Size) is not { } matrix) return IsLeftToLibrsvg(element, list);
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

    private bool FollowsPath(SvgElement element) =>
        styles.Find(element, "offset-path") is not (null or "none")
        || styles.Find(element, "offset")?.Contains('(') == true;

    private bool IsLeftToLibrsvg(SvgElement element, string list) =>
        GetSeparateList(element).Length == 0 && !MayBeValid(list);

    private static bool MayBeValid(string list) =>
        list.Contains('%') || SvgFeatures.HasUnsupportedFunction(list) || CssMath.IsComputed(list);

    private string ResolveFontUnits(SvgElement element, string list) => FontLength().Replace(
        list, length => FormattableString.Invariant($"{styles.GetLength(element, length.Value, 0)}px"));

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
        let value = styles.Find(element, name) ?? ""
        where value.Any(char.IsAsciiDigit) && !CssScope.UsesVariable(value)
        let function = GetFunction(name, value)
        where !SvgTransformList.LacksUnit(function)
        select function);

    private static string GetFunction(string name, string value) => (name, CssText.SplitWords(value)) switch
    {
        ("rotate", [var axis and ("x" or "y" or "z"), var angle]) => $"rotate{axis}({angle})",
        ("rotate", [_, _, ..]) => $"rotate3d({value})",
        _ => $"{name}({value})",
    };

    private static void Write(SvgElement element, Matrix3x2 m)
    {
        var matrix = FormattableString.Invariant($"matrix({m.M11},{m.M12},{m.M21},{m.M22},{m.M31},{m.M32})");
        element.Attributes["transform"] = matrix;
        element.Override("transform", matrix);
    }

    [GeneratedRegex("(?<![0-9.])[0-9.]+em")]
    private static partial Regex FontLength();
}
