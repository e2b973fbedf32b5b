using System.Numerics;
using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>Rewrites the clipping shapes and the mask properties of CSS as <c>clipPath</c> and <c>mask</c>.</summary>
internal sealed partial class SvgClipping(SvgDocument document, SvgStyles styles)
{
    public static readonly string[] Properties = ["clip-path", "mask", "mask-image", "mask-mode"];

    private static readonly string[] MaskImages = ["mask-image", "mask"];
    private static readonly SvgBox UnitBox = new(default, Vector2.One);

    private readonly SvgGeometry _geometry = new(styles);
    private readonly Dictionary<string, SvgElement> _masks = [];
    private readonly Dictionary<(SvgElement Mask, string Mode), SvgElement> _copies = [];

    public void Apply(List<SvgElement> elements)
    {
        foreach (var mask in elements.Where(each => each.Name == "mask")) _masks.TryAdd(mask.Get("id"), mask);
        foreach (var element in elements)
        {
            if (!TryRewriteClip(element)) document.AddWrong(element, SvgGap.Clip);
            if (!TryRewriteMask(element)) document.AddWrong(element, SvgGap.Mask);
        }
    }

    private bool TryRewriteClip(SvgElement element)
    {
        if (Shape().Match(styles.Find(element, "clip-path") ?? "") is not { Success: true } shape) return true;
        var (name, arguments) = (shape.Groups["name"].Value, shape.Groups["arguments"].Value);
        var box = _geometry.GetBox(element, shape.Groups["box"].Value);
        // Without the box, librsvg can still resolve percentages.
        if (box is null && (name is "circle" or "path" || AbsoluteLength().IsMatch(arguments))) return false;
        var data = GetPathData(element, name, arguments, box ?? UnitBox);
        if (data is null || data.Contains("NaN", StringComparison.Ordinal)) return false;
        Clip(element, data, box, arguments.Contains("evenodd", StringComparison.Ordinal) ? "evenodd" : "nonzero");
        return true;
    }

    private void Clip(SvgElement element, string data, SvgBox? box, string rule)
    {
        var clip = document.Define("clipPath");
        if (box is null) clip.Attributes["clipPathUnits"] = "objectBoundingBox";
        var corner = box?.Min ?? default;
        var transform = Invariant($"translate({corner.X} {corner.Y})");
        clip.Append("path", ("d", data), ("clip-rule", rule), ("transform", transform));
        element.Override("clip-path", $"url({document.Refer(clip)})");
    }

    // The coordinates are relative to the corner of the box.
    private string? GetPathData(SvgElement element, string name, string arguments, SvgBox reference)
    {
        var box = new SvgBox(default, reference.Size);
        var words = CssText.SplitWords(arguments);
        return name switch
        {
            "inset" => GetInset(element, words, box.Size),
            "circle" or "ellipse" => GetEllipse(element, words, box, isCircle: name == "circle"),
            "polygon" => "M" + string.Concat(
                words.SkipWhile(word => word is "evenodd" or "nonzero").Chunk(2)
                    .Select(pair => _geometry.GetPoint(element, pair, box)).Select(at => Invariant($"{at.X} {at.Y} "))),
            "path" => arguments.Split('"', '\'').ElementAtOrDefault(1),
            _ => null,
        };
    }

    private string? GetInset(SvgElement element, string[] words, Vector2 size)
    {
        string[] sides = [.. words.TakeWhile(word => word != "round")];
        if (sides.Length == 0) return null;
        // The sides are top, right, bottom and left. A missing one equals its opposite.
        string Side(int index) => sides.ElementAtOrDefault(index) ?? Side(Math.Max(0, index - 2));
        Vector2 Point(string x, string y) => _geometry.GetPoint(element, [x, y], new(default, size));
        var start = Point(Side(3), Side(0));
        var rest = Vector2.Max(default, size - start - Point(Side(1), Side(2)));
        var radius = words.ElementAtOrDefault(sides.Length + 1) ?? "0";
        return SvgGeometry.DrawRectangle(start, rest, Point(radius, radius));
    }

    private string GetEllipse(SvgElement element, string[] words, SvgBox box, bool isCircle)
    {
        string[] given = [.. words.TakeWhile(word => word != "at")];
        var center = _geometry.GetPoint(element, [.. words.Skip(given.Length + 1)], box);
        var (near, far) = (Vector2.Min(center, box.Max - center), Vector2.Max(center, box.Max - center));
        float Radius(int index, float closest, float farthest, float whole) => given.ElementAtOrDefault(index) switch
        {
            null or "closest-side" => closest,
            "farthest-side" => farthest,
            var length => styles.GetLength(element, length, whole),
        };
        var diagonal = box.Size.Length() / MathF.Sqrt(2);
        var radii = isCircle
            ? new Vector2(Radius(0, Math.Min(near.X, near.Y), Math.Max(far.X, far.Y), diagonal))
            : new Vector2(Radius(0, near.X, far.X, box.Size.X), Radius(1, near.Y, far.Y, box.Size.Y));
        return SvgGeometry.DrawEllipse(center, radii);
    }

    private bool TryRewriteMask(SvgElement element)
    {
        var value = MaskImages.Select(name => styles.Find(element, name))
            .FirstOrDefault(each => each?.Contains('(') == true);
        // These values have their own warnings.
        if (value is null || CssText.HasExternalReference(value) || CssScope.UsesVariable(value)) return true;
        if (MaskReference().Match(value) is not { Success: true } reference) return false;
        if (!_masks.TryGetValue(reference.Groups["id"].Value, out var mask)) return true;
        var mode = styles.Find(element, "mask-mode") ?? reference.Groups["mode"].Value;
        var used = mode is "alpha" or "luminance" ? Copy(mask, mode) : mask;
        element.Override("mask", $"url(\"{document.Refer(used)}\")");
        return true;
    }

    // Other elements can use the same mask in another mode.
    private SvgElement Copy(SvgElement mask, string mode)
    {
        if (_copies.TryGetValue((mask, mode), out var known)) return known;
        var copy = mask.Parent!.Append("mask");
        foreach (var (name, value) in mask.Attributes.Where(each => each.Key != "id")) copy.Attributes[name] = value;
        copy.Override("mask-type", mode);
        foreach (var child in mask.Children.OfType<SvgElement>()) copy.Append("use", ("href", document.Refer(child)));
        return _copies[(mask, mode)] = copy;
    }

    [GeneratedRegex(
        @"^(?:(?<box>[a-z]+-box)\s+)?(?!url|var)(?<name>[a-z]+)\((?<arguments>.*)\)\s*(?<box>[a-z]+-box)?$",
        RegexOptions.Singleline)]
    private static partial Regex Shape();

    [GeneratedRegex(@"[1-9](?>[0-9.]*)(?!%)")]
    private static partial Regex AbsoluteLength();

    [GeneratedRegex("""^url\(\s*["']?#(?<id>[^"']*?)["']?\s*\)(?>\s+(?:(?<mode>alpha|luminance)|[\w%/-]+))*$""")]
    private static partial Regex MaskReference();
}
