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

    /// <summary>Gives each <c>use</c> element without a size the size of its symbol.</summary>
    public static void ApplySymbolSizes(List<SvgElement> elements)
    {
        var symbols = elements.Where(each => each.Name == "symbol").ToLookup(each => "#" + each.Get("id"));
        foreach (var use in elements.Where(each => each.Name == "use"))
        {
            if (symbols[use.Reference].FirstOrDefault() is not { } symbol) continue;
            foreach (var side in ((string[])["width", "height"]).Where(symbol.Attributes.ContainsKey))
                use.Attributes.TryAdd(side, symbol.Get(side));
        }
    }

    private static bool MayHavePathData(SvgElement element) =>
        (element.Name == "style" ? element.Text : element.Get("style")).Contains("path(", StringComparison.Ordinal);

    [GeneratedRegex("""^(?:none|path\(\s*["'](?<data>[^"']*)["']\s*\))$""")]
    private static partial Regex PathFunction();
}
