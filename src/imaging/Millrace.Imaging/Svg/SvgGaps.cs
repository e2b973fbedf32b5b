using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Finds the elements whose content librsvg would leave out.</summary>
internal static class SvgGaps
{
    private static readonly string[] Paints = ["fill", "stroke", "stop-color"];

    public static IEnumerable<SvgGap> FindUnsupported(List<SvgElement> elements) =>
        from element in elements
        let reason = GetReason(element)
        where reason is not null
        select new SvgGap(element, reason);

    /// <summary>Returns the elements that have a paint for which no declared value is supported.</summary>
    public static List<SvgGap> FindUnpainted(List<SvgElement> elements, List<CssItem> rules, ref long budget)
    {
        var cascade = new SvgCascade(rules, each => Paints.Contains(each.Name), ref budget);
        List<SvgGap> gaps = [];
        foreach (var element in elements)
        {
            var attributes = Paints.Where(element.Attributes.ContainsKey)
                .Select(name => new CssDeclaration(name, element.Get(name)));
            var isUnpainted = cascade.Find(element, ref budget).Concat(attributes).GroupBy(each => each.Name)
                .Any(values => values.All(each => SvgFeatures.HasUnsupportedFunction(each.Value)));
            if (isUnpainted) gaps.Add(new(element, SvgGap.Color));
        }
        return gaps;
    }

    private static string? GetReason(SvgElement element) => element.Name switch
    {
        "foreignObject" when LosesHtml(element) => SvgGap.Html,
        "textPath" when element.Flatten().Exists(each => !string.IsNullOrWhiteSpace(each.Text)) => SvgGap.TextPath,
        "image" or "feImage" or "use" when SvgFeatures.RefersToAnotherFile(element) => SvgGap.ExternalFile,
        _ => null,
    };

    private static bool LosesHtml(SvgElement element)
    {
        if (!element.ShowsHtml || !SvgFeatures.IsDrawnByBrowsers(element)) return false;
        if (element.Parent is not { Name: "switch" } choices) return true;
        var fallback = choices.Children.OfType<SvgElement>().Last();
        return fallback == element || IsPlaceholder(fallback.Text);
    }

    // Some versions of draw.io write this notice, or the label's markup, instead of a long label.
    private static bool IsPlaceholder(string text) =>
        text == "[Not supported by viewer]" || text.StartsWith("<div", StringComparison.Ordinal);
}
