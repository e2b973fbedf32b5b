using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Svg.Css;
using static System.FormattableString;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Rewrites an SVG so that librsvg draws it like a browser, and records what will still differ. One instance rewrites a
/// file and the SVG images embedded in it, which share the limit on CSS variables.
/// </summary>
public sealed class SvgNormalizer
{
    // The default of browsers. The default of librsvg is 12.
    private const string FontSize = "16";

    private const string RootMark = "data-millrace-root";

    // Roughly the number of characters that applying CSS variables may compare or produce.
    private const long VariableBudget = 20_000_000;

    private long _budget = VariableBudget;

    /// <summary>
    /// Modifies the document. Afterward, the root element has a viewBox, and its exact width and height in pixels.
    /// </summary>
    public void Normalize(SvgDocument document)
    {
        var (root, size) = (document.Root, document.Size);
        if (!SvgVariables.Apply(root, ref _budget)) document.Warnings |= ImageWarnings.SvgCssVariable;
        document.Warnings |= SvgFeatures.FindUnsupported(root);
        root.Flatten().ForEach(DisableUnsupported);
        root.Attributes[RootMark] = "";
        root.Attributes.TryAdd("font-size", FontSize);
        var box = SvgSize.ParseViewBox(root.Get("viewBox")) ?? [0, 0, size.Width, size.Height];
        SetSize(root, size, box);
        AddBackground(root, size, box);
    }

    private static void DisableUnsupported(SvgElement element)
    {
        // This makes an enclosing switch element draw its fallback.
        if (element.Name == "foreignObject") element.Attributes["requiredExtensions"] = "unsupported";
        // librsvg would load other references without the limits on embedded images. Browsers ignore them.
        foreach (var (name, value) in element.Attributes.ToList())
        {
            if (name == "style") element.Attributes[name] = RemoveCssReferences(value);
            else if (!IsLocal(element, name, value)) element.Attributes.Remove(name);
        }
        if (element.Name != "style") return;
        // The renderer nests the root in another element, which would match :root instead.
        var css = RemoveCssReferences(element.Text).Replace(":root", $"[{RootMark}]", StringComparison.Ordinal);
        element.Children.Clear();
        element.Children.Add(css);
    }

    private static bool IsLocal(SvgElement element, string name, string value) =>
        SvgElement.ReferenceAttributes.Contains(name)
            ? value.AsSpan().TrimStart().StartsWith('#') || (element.IsImage && DataUrl.Matches(value))
            : !MayHaveReference(value) || CssSanitizer.IsSafe(value);

    private static string RemoveCssReferences(string css) =>
        MayHaveReference(css) ? CssSanitizer.Sanitize(css, removed: _ => { }) : css;

    // A backslash can spell any letter.
    private static bool MayHaveReference(string css) =>
        css.Contains("url(", StringComparison.OrdinalIgnoreCase) || css.AsSpan().ContainsAny('\\', '@');

    private static void SetSize(SvgElement root, SvgSize size, double[] box)
    {
        var (width, height) = (Invariant($"{size.Width}px"), Invariant($"{size.Height}px"));
        root.Attributes["viewBox"] = Invariant($"{box[0]} {box[1]} {box[2]} {box[3]}");
        // A root element ignores its position, but the renderer nests the root in another element.
        root.Attributes.Remove("x");
        root.Attributes.Remove("y");
        SetFirst(root, "height", height);
        SetFirst(root, "width", width);
        // librsvg would otherwise prefer a size from a style sheet.
        root.AddStyle([new("width", width, IsImportant: true), new("height", height, IsImportant: true)]);
    }

    // The header probe reads only the start of a file.
    private static void SetFirst(SvgElement root, string name, string value)
    {
        root.Attributes.Remove(name);
        root.Attributes.Insert(0, name, value);
    }

    // Diagram editors set the background color in the style attribute of the root element, which librsvg ignores.
    private static void AddBackground(SvgElement root, SvgSize size, double[] box)
    {
        var fills = root.Style.Where(each => each.Name is "background" or "background-color")
            .Select(each => each with { Name = "fill" }).ToList();
        if (fills.Count == 0) return;
        // If the aspect ratios differ, the visible area extends beyond the viewBox on either side.
        var scale = Math.Min(size.Width / box[2], size.Height / box[3]);
        var (width, height) = (size.Width / scale, size.Height / scale);
        var shape = new SvgElement("path", root);
        shape.Attributes["d"] =
            Invariant($"M{box[0] - width} {box[1] - height}h{3 * width}v{3 * height}h{-3 * width}z");
        // The last fill that librsvg can parse takes effect.
        CssDeclaration[] style = [new("fill", "none"), .. fills, new("stroke", "none")];
        shape.AddStyle(style.Select(each => each with { IsImportant = true }));
        root.Children.Insert(0, shape);
    }
}
