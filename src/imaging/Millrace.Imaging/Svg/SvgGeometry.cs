using System.Numerics;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>Measures shapes and groups of shapes. Text and the content of references cannot be measured.</summary>
internal sealed class SvgGeometry(SvgStyles styles)
{
    private const int CostPerCharacter = 10;

    private static readonly string[] Containers = ["g", "a"];
    private static readonly string[] Unmeasured = ["text", "use", "svg", "switch", "foreignObject"];

    /// <summary>Returns the outline of a shape or an image, or null for another element.</summary>
    public SvgPathData? Trace(SvgElement element) =>
        GetPathData(element) is { } data && styles.Spend((long)CostPerCharacter * data.Length)
            ? SvgPathData.Measure(data)
            : null;

    /// <summary>Returns a reference box of CSS, such as <c>fill-box</c>, or null if it is unknown.</summary>
    public SvgBox? GetBox(SvgElement element, string name)
    {
        if (name == "view-box" || element.Parent is null) return new(default, styles.GetViewport(element));
        var content = FindContent(element).ToList();
        if (content.Count == 0 || content.Exists(each => Unmeasured.Contains(each.Name))) return null;
        return styles.Spend(content.Count) ? GetBounds(element, name is not ("fill-box" or "content-box")) : null;
    }

    /// <summary>Converts a position such as <c>right 20%</c> to a point. Its coordinates are NaN if invalid.</summary>
    public Vector2 GetPoint(SvgElement element, string[] words, SvgBox box)
    {
        var (x, y) = (words.ElementAtOrDefault(0) ?? "center", words.ElementAtOrDefault(1) ?? "center");
        if (x is "top" or "bottom" || y is "left" or "right") (x, y) = (y, x);
        return box.Min + new Vector2(GetOffset(element, x, box.Size.X), GetOffset(element, y, box.Size.Y));
    }

    private float GetOffset(SvgElement element, string word, float side) => word switch
    {
        "left" or "top" => 0,
        "center" => side / 2,
        "right" or "bottom" => side,
        _ => styles.GetLength(element, word, side),
    };

    private IEnumerable<SvgElement> GetChildren(SvgElement element) => Containers.Contains(element.Name)
        ? element.Children.OfType<SvgElement>().Where(child => styles.Find(child, "display") != "none")
        : [];

    private IEnumerable<SvgElement> FindContent(SvgElement element) =>
        GetChildren(element).SelectMany(FindContent).Prepend(element);

    private SvgBox? GetBounds(SvgElement element, bool includesStroke)
    {
        if (Trace(element)?.Bounds is { } own)
        {
            var reach = new Vector2(includesStroke ? GetStrokeWidth(element) / 2 : 0);
            return new(own.Min - reach, own.Max + reach);
        }
        SvgBox? all = null;
        foreach (var child in GetChildren(element))
        {
            var matrix = SvgTransformList.Parse(child.Get("transform"), box: null) ?? Matrix3x2.Identity;
            all = GetBounds(child, includesStroke)?.Transform(matrix).Union(all) ?? all;
        }
        return all;
    }

    private float GetStrokeWidth(SvgElement element)
    {
        if (element.IsImage || styles.Inherit(element, "stroke") is null or "none") return 0;
        return styles.GetLength(element, styles.Inherit(element, "stroke-width") ?? "1", styles.GetViewport(element).X);
    }

    private string? GetPathData(SvgElement element)
    {
        var viewport = styles.GetViewport(element);
        float X(string name) => styles.GetLength(element, styles.Find(element, name) ?? "0", viewport.X);
        float Y(string name) => styles.GetLength(element, styles.Find(element, name) ?? "0", viewport.Y);
        Vector2 Point(string x, string y) => new(X(x), Y(y));
        return element.Name switch
        {
            "path" => element.Get("d"),
            "polyline" => "M" + element.Get("points"),
            "polygon" => $"M{element.Get("points")}Z",
            "line" => Invariant($"M{X("x1")} {Y("y1")} {X("x2")} {Y("y2")}"),
            "circle" => DrawEllipse(Point("cx", "cy"), new(X("r"))),
            "ellipse" => DrawEllipse(Point("cx", "cy"), Point("rx", "ry")),
            "rect" or "image" =>
                DrawRectangle(Point("x", "y"), Point("width", "height"), new(Math.Max(X("rx"), Y("ry")))),
            _ => null,
        };
    }

    /// <summary>Returns the path data of an ellipse.</summary>
    public static string DrawEllipse(Vector2 center, Vector2 radii) => DrawRectangle(center - radii, 2 * radii, radii);

    /// <summary>Returns the path data of a rectangle with round corners.</summary>
    public static string DrawRectangle(Vector2 start, Vector2 size, Vector2 corner)
    {
        var radius = Vector2.Min(corner, size / 2);
        var (rx, ry, across, down) = (radius.X, radius.Y, size.X - (2 * radius.X), size.Y - (2 * radius.Y));
        var arc = Invariant($"a{rx} {ry} 0 0 1 ");
        return Invariant($"M{start.X + rx} {start.Y}h{across}{arc}{rx} {ry}v{down}{arc}{-rx} {ry}")
            + Invariant($"h{-across}{arc}{-rx} {-ry}v{-down}{arc}{rx} {-ry}z");
    }
}
