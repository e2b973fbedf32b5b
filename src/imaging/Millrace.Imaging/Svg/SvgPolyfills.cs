using System.Text.RegularExpressions;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Rewrites features of SVG 2 that librsvg lacks as the attributes of SVG 1.1.</summary>
internal static partial class SvgPolyfills
{
    /// <summary>Copies the CSS property <c>d</c> to the attribute.</summary>
    /// <returns>The paths that have no data, if an unsupported selector may provide it.</returns>
    public static List<SvgGap> ApplyPathData(List<SvgElement> elements, List<CssItem> rules, ref long budget)
    {
        if (!elements.Exists(MayHavePathData)) return [];
        var cascade = new SvgCascade(rules, each => each.Name == "d", ref budget);
        var paths = elements.FindAll(each => each.Name == "path");
        foreach (var path in paths)
        {
            var match = PathFunction().Match(cascade.Find(path, ref budget).LastOrDefault().Value ?? "");
            // A backslash continues a CSS string on the next line.
            if (match.Success) path.Attributes["d"] = match.Groups["data"].Value.Replace('\\', ' ');
        }
        if (cascade.IsExact && budget >= 0) return [];
        return [.. paths.Where(path => path.Get("d") == "").Select(path => new SvgGap(path, SvgGap.PathData))];
    }

    /// <summary>Decides <c>systemLanguage</c> like a browser in English. librsvg would ask the environment.</summary>
    public static void ApplyLanguage(SvgElement element)
    {
        if (!element.Attributes.Remove("systemLanguage", out var languages)) return;
        if (CssText.SplitWords(languages.ToLowerInvariant()).Any(tag => tag.Split('-')[0] == "en")) return;
        element.Attributes["requiredExtensions"] = "unsupported";
        element.Override("display", "none");
    }

    /// <summary>Applies a <c>set</c> element that hides or shows its parent from the start and forever.</summary>
    public static void ApplyConstantAnimation(SvgElement element)
    {
        if (element is not { Name: "set", Reference: "", Parent: { } target }) return;
        var isConstant = element.Get("begin") is "" or "0" or "0s"
            && element.Get("dur") + element.Get("end") is "" or "indefinite";
        var name = element.Get("attributeName");
        if (isConstant && SvgVisibility.IsSwitchOrPaint(name)) target.Override(name, element.Get("to"));
    }

    /// <summary>Gives each symbol the size that it has in a browser.</summary>
    public static void ApplySymbolSizes(List<SvgElement> elements)
    {
        var symbols = elements.Where(each => each.Name == "symbol").ToLookup(each => "#" + each.Get("id"));
        foreach (var use in elements.Where(each => each.Name == "use"))
        {
            if (symbols[use.Reference].FirstOrDefault() is not { } symbol) continue;
            foreach (var side in ((string[])["width", "height"]).Where(symbol.Attributes.ContainsKey))
                use.Attributes.TryAdd(side, symbol.Get(side));
            var hasSize = use.Attributes.ContainsKey("width") && use.Attributes.ContainsKey("height");
            if (hasSize && !symbol.Attributes.ContainsKey("viewBox")) AddViewport(use);
        }
    }

    // librsvg resolves the percentages in a symbol without a viewBox against the viewport outside the use element.
    private static void AddViewport(SvgElement use)
    {
        var viewport = use.Append("svg");
        viewport.Override("overflow", "visible");
        viewport.Append("use", ("href", use.Reference), ("width", "100%"), ("height", "100%"));
        foreach (var name in (string[])["x", "y", "width", "height"])
        {
            if (use.Attributes.Remove(name, out var value)) viewport.Attributes[name] = value;
        }
        use.Name = "g";
    }

    /// <summary>Converts dashes that refer to the attribute <c>pathLength</c> to user units.</summary>
    /// <returns>False if that is impossible.</returns>
    public static bool TryApplyPathLength(SvgElement shape, SvgStyles styles)
    {
        if (styles.Inherit(shape, "stroke-dasharray") is not { } dashes || dashes == "none") return true;
        var factor = new SvgGeometry(styles).Trace(shape)?.Length / styles.GetLength(shape, shape.Get("pathLength"), 0);
        string Scale(string lengths) => string.Join(' ', CssText.SplitWords(lengths).Select(
            length => FormattableString.Invariant($"{styles.GetLength(shape, length, float.NaN) * factor}")));
        var (array, offset) = (Scale(dashes), Scale(styles.Inherit(shape, "stroke-dashoffset") ?? "0"));
        if (!float.IsFinite(factor ?? float.NaN) || (array + offset).Contains('N')) return false;
        shape.Override("stroke-dasharray", array);
        shape.Override("stroke-dashoffset", offset);
        return true;
    }

    private static bool MayHavePathData(SvgElement element) =>
        (element.Name == "style" ? element.Text : element.Get("style")).Contains("path(", StringComparison.Ordinal);

    [GeneratedRegex("""^(?:none|path\(\s*["'](?<data>[^"']*)["']\s*\))$""")]
    private static partial Regex PathFunction();
}
