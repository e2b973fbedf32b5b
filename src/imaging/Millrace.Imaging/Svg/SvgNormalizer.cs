using System.Globalization;
using System.Text.RegularExpressions;
using Millrace.Imaging.Conversions;
using Millrace.Imaging.Formats.Svg;
using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Rewrites an SVG so that librsvg draws it like a browser, and records what will still differ. One instance rewrites a
/// file and the SVG images embedded in it, which share the limit on CSS.
/// </summary>
public sealed partial class SvgNormalizer
{
    // Roughly the number of characters that applying style sheets and variables may compare or produce.
    private const long CssBudget = 20_000_000;
    private const string Baseline = "alignment-baseline";

    private long _budget = CssBudget;
    private double _rootFontSize;
    private ImageWarnings _warnings;

    /// <summary>Modifies the document. Afterward, its root element is an <see cref="SvgFrame"/>.</summary>
    public void Normalize(SvgDocument document)
    {
        var (root, size) = (document.Root, document.Size);
        var elements = root.Flatten();
        foreach (var sheet in elements.Where(SvgFeatures.IsInactiveStyleSheet)) sheet.Children.Clear();
        _warnings = SvgVariables.Apply(root, ref _budget) ? ImageWarnings.None : ImageWarnings.SvgCssVariable;
        _warnings |= SvgFeatures.FindUnsupported(root);

        var rules = SvgCascade.FindRules(elements);
        var style = new SvgCascade(rules, each => SvgFrame.Uses(each.Name) || each.Name == "font-size", ref _budget)
            .Find(root, ref _budget);
        _rootFontSize = SvgSize.ParseLength(
            style.FindLast(each => each.Name == "font-size").Value ?? root.Get("font-size")) ?? SvgFrame.FontSize;
        var baselines = new SvgCascade(rules, each => each.Name == Baseline, ref _budget);
        foreach (var text in elements.Where(each => each.Name is "text" or "tspan")) ApplyBaseline(text, baselines);
        if (!baselines.IsExact) _warnings |= ImageWarnings.SvgCss;

        SvgPolyfills.ApplySymbolSizes(elements);
        FindGaps(document, elements, rules);

        elements.ForEach(Rewrite);
        document.Root = SvgFrame.Create(root, size, [.. Rewrite(style)]);
        document.Warnings |= _warnings;
    }

    private void FindGaps(SvgDocument document, List<SvgElement> elements, List<CssItem> rules)
    {
        var emptyPaths = SvgPolyfills.ApplyPathData(elements, rules, ref _budget);
        document.Gaps.AddRange(emptyPaths.Concat(SvgGaps.FindUnsupported(elements)));
        if (_warnings.HasFlag(ImageWarnings.SvgCss))
            document.Gaps.AddRange(SvgGaps.FindUnpainted(elements, rules, ref _budget));
        if (emptyPaths.Count > 0) _warnings |= ImageWarnings.SvgCss;
    }

    // librsvg supports only dominant-baseline, which has the same effect on a single run of text.
    private void ApplyBaseline(SvgElement text, SvgCascade cascade)
    {
        var value = cascade.Find(text, ref _budget).LastOrDefault().Value ?? text.Get(Baseline);
        if (value is "" or "auto" or "baseline" or "inherit") return;
        text.AddStyle([new("dominant-baseline", value is "before-edge" or "after-edge" ? "text-" + value : value)]);
    }

    private void Rewrite(SvgElement element)
    {
        // Removing single attributes would take quadratic time.
        var attributes = element.Attributes.ToList();
        element.Attributes.Clear();
        foreach (var (name, value) in attributes)
        {
            if (RewriteAttribute(element, name, value) is { } rewritten) element.Attributes[name] = rewritten;
        }

        // This makes an enclosing switch element draw its fallback.
        if (element.Name == "foreignObject") element.Attributes["requiredExtensions"] = "unsupported";
        if (element.Name != "style") return;
        var rules = CssParser.Parse(element.Text).Where(item => item.IsStyleRule).Select(RewriteRule).ToList();
        element.Children.Clear();
        element.Children.AddRange(rules);
    }

    // Returns null to remove the attribute.
    private string? RewriteAttribute(SvgElement element, string name, string value) => name switch
    {
        // Browsers ignore this condition.
        "requiredFeatures" => null,
        "style" => RewriteBlock(CssParser.Parse(value)),
        "href" or "xlink:href" when value.AsSpan().TrimStart().StartsWith('#') => Uri.UnescapeDataString(value.Trim()),
        // librsvg would load other references without the limits on embedded images. Browsers ignore them.
        "href" or "xlink:href" => element.IsImage && DataUrl.Matches(value) ? value : null,
        _ => SvgAllowlist.IsText(name) ? value : RewriteValue(value),
    };

    private string RewriteRule(CssItem rule)
    {
        // Style sheets from HTML pages can be enclosed in comment marks.
        if (RemoveReferences(rule.Text.Replace("<!--", "", StringComparison.Ordinal)) is not { } list) return "";
        // librsvg would ignore the whole rule because of one selector with a state.
        var selectors = string.Join(',', CssText.SplitSelectors(list).Where(each => !SvgSelector.NeedsState(each)));
        return selectors.Length > 0 ? $"{SvgFrame.Scope(selectors)}{{{RewriteBlock(rule.Block!)}}}" : "";
    }

    private string RewriteBlock(List<CssItem> block) => string.Join(';', Rewrite(CssDeclaration.From(block)));

    private IEnumerable<CssDeclaration> Rewrite(IEnumerable<CssDeclaration> declarations) =>
        from declaration in declarations
        where declaration.Name.All(CssText.IsNameCharacter)
        // Of the blend modes that librsvg has, screen is closest to an addition.
        let value = declaration.Value == SvgFeatures.PlusLighter ? "screen" : RewriteValue(declaration.Value)
        where value is not null
        select declaration with { Value = value };

    private string? RewriteValue(string value) => RemoveReferences(value) is { } local
        ? RemLength().Replace(local, match => FormattableString.Invariant(
            $"{double.Parse(match.ValueSpan[..^3], CultureInfo.InvariantCulture) * _rootFontSize}px"))
        : null;

    // Returns null if the text may refer to another file. A backslash can spell any letter.
    private string? RemoveReferences(string css)
    {
        if (!css.Contains("url(", StringComparison.OrdinalIgnoreCase) && !css.AsSpan().ContainsAny('\\', '@'))
            return css;
        if (CssSanitizer.SanitizeItem(css) is { } safe) return CssFragments.Decode(safe);
        if (!CssText.HasExternalReference(css)) _warnings |= ImageWarnings.SvgCss;
        return null;
    }

    [GeneratedRegex(@"(?<=^|[\s,(])[+-]?(?>[0-9]{1,9}(?:\.[0-9]{1,20})?|\.[0-9]{1,20})rem\b")]
    private static partial Regex RemLength();
}
