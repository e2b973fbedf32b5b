using System.Text.RegularExpressions;
using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Decides the conditional rules of a style sheet, which librsvg ignores, like a browser with default settings that
/// shows the drawing at its own size. Rules with other conditions remain.
/// </summary>
internal static partial class SvgConditions
{
    private static readonly string[] Active = ["screen", "all", "light", "no-preference"];
    private static readonly string[] Inactive = ["dark", "print", "reduce", "active"];

    public static void Apply(SvgElement sheet, SvgSize size)
    {
        var css = MatchesMedia(sheet.Get("media"), size) == false ? "" : sheet.Text;
        sheet.Children.Clear();
        sheet.Children.Add(css.Contains('@') ? string.Concat(Flatten(CssParser.Parse(css), size)) : css);
    }

    // Rules in layers have the lowest priority. An empty layer remains for the warning, because order is not all.
    private static IEnumerable<CssItem> Flatten(List<CssItem> items, SvgSize size) =>
        items.OrderByDescending(IsLayer).SelectMany(item => Applies(item, size) switch
        {
            true when IsLayer(item) => Flatten(item.Block!, size).Append(item with { Block = [] }),
            true => Flatten(item.Block!, size),
            false => [],
            null => [item],
        });

    private static bool IsLayer(CssItem item) => item.Text.StartsWith("@layer", StringComparison.Ordinal);

    private static bool? Applies(CssItem item, SvgSize size)
    {
        if (item.Block is null) return null;
        if (IsLayer(item)) return true;
        if (item.Text.StartsWith("@media", StringComparison.Ordinal)) return MatchesMedia(item.Text[6..], size);
        var isSupported = item.Text.StartsWith("@supports", StringComparison.Ordinal)
            && !item.Text.Contains("not", StringComparison.Ordinal) && !SvgFeatures.HasUnsupportedFunction(item.Text);
        return isSupported ? true : null;
    }

    private static bool? MatchesMedia(string queries, SvgSize size) => queries.ToLowerInvariant().Split(',')
        .Select(query => query.Split(" and ").Aggregate((bool?)true, (all, term) => all & MatchesTerm(term, size)))
        .Aggregate((any, each) => any | each);

    private static bool? MatchesTerm(string term, SvgSize size)
    {
        var parts = Term().Match(term).Groups;
        var (feature, value) = (parts["feature"].Value, parts["value"].Value);
        if (Active.Contains(value)) return true;
        if (Inactive.Contains(value)) return false;
        if (SvgSize.ParseLength(value) is not { } limit) return null;
        return feature switch
        {
            "min-width" => size.Width >= limit,
            "max-width" => size.Width <= limit,
            "min-height" => size.Height >= limit,
            "max-height" => size.Height <= limit,
            _ => null,
        };
    }

    [GeneratedRegex(@"^(?>\s*)(?:only )?\(?(?>\s*)(?:(?<feature>[a-z-]+)\s*:\s*)?(?<value>[\w.-]+)(?>\s*)\)?\s*$")]
    private static partial Regex Term();
}
