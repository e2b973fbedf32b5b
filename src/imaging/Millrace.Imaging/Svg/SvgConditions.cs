using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Decides the conditional rules of a style sheet, which librsvg ignores, like a browser with default settings that
/// shows the drawing at its own size. Rules with other conditions remain.
/// </summary>
internal static class SvgConditions
{
    private static readonly HashSet<string> Conditions = CssText.CreateSet("media supports container scope");

    public static void Apply(SvgElement sheet, SvgSize size)
    {
        var media = sheet.Get("media");
        var css = SvgMediaQueries.Match(media, size) switch
        {
            true => sheet.Text,
            false => "",
            null => $"@media {media}{{{sheet.Text}}}",
        };
        sheet.Children.Clear();
        sheet.Children.Add(css.Contains('@') ? string.Concat(Flatten(CssParser.Parse(css), size)) : css);
    }

    /// <summary>Returns the style rules under the conditions that <see cref="Apply"/> has left.</summary>
    public static List<CssItem> FindUndecided(List<SvgElement> elements) =>
    [
        .. elements.Where(element => element.Name == "style")
            .SelectMany(sheet => FindUndecided(CssParser.Parse(sheet.Text), selector: null, isConditional: false)),
    ];

    private static IEnumerable<CssItem> FindUndecided(List<CssItem> items, string? selector, bool isConditional)
    {
        if (isConditional && selector is not null) yield return new(selector, items);
        foreach (var item in items.Where(each => each.IsStyleRule || IsCondition(each)))
        {
            var inner = item.IsStyleRule ? item.Text : selector;
            foreach (var rule in FindUndecided(item.Block!, inner, isConditional || !item.IsStyleRule))
                yield return rule;
        }
    }

    private static bool IsCondition(CssItem item) =>
        item.Block is not null && Conditions.Contains(CssText.FindAtRules(item.Text).First());

    // Rules in layers have the lowest priority. An empty layer remains for the warning, because order is not all.
    private static IEnumerable<CssItem> Flatten(List<CssItem> items, SvgSize size) =>
        items.OrderByDescending(IsLayer).SelectMany(item => Applies(item, size) switch
        {
            true when IsLayer(item) => Flatten(item.Block!, size).Append(item with { Block = [] }),
            true => Flatten(item.Block!, size),
            false => [],
            null when item.Block is not null => [item with { Block = [.. Flatten(item.Block, size)] }],
            null => [item],
        });

    private static bool IsLayer(CssItem item) => item.Text.StartsWith("@layer", StringComparison.Ordinal);

    private static bool? Applies(CssItem item, SvgSize size)
    {
        if (item.Block is null) return null;
        if (IsLayer(item)) return true;
        if (item.Text.StartsWith("@media", StringComparison.Ordinal))
            return SvgMediaQueries.Match(item.Text[6..], size);
        return item.Text.StartsWith("@supports", StringComparison.Ordinal) ? IsSupported(item.Text[9..].Trim()) : null;
    }

    // Browsers support whatever style sheets test for, but only some have the properties of another vendor.
    private static bool? IsSupported(string test)
    {
        var isNegated = test.StartsWith("not ", StringComparison.Ordinal);
        if (isNegated) return test.Contains("(-", StringComparison.Ordinal) ? null : false;
        return test.Contains("not", StringComparison.Ordinal) || SvgFeatures.HasUnsupportedFunction(test) ? null : true;
    }
}
