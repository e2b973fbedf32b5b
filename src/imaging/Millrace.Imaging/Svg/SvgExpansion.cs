using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Counts the work of drawing an SVG. Elements that refer to each other can multiply it exponentially, and librsvg
/// needs many seconds to reach its own limit.
/// </summary>
public sealed class SvgExpansion
{
    // The limit of librsvg.
    private const long ReferencesMax = 500_000;

    // Drawing this many takes about half of a kernel's default time limit.
    private const long ElementsMax = 2_000_000;
    private const int DepthMax = 512;

    // These elements are drawn only through references.
    private static readonly HashSet<string> Definitions = CssText.CreateSet("defs symbol pattern mask clipPath marker");

    private readonly Dictionary<string, SvgElement> _ids = [];
    private readonly Dictionary<SvgElement, (long References, long Elements)> _counts = [];

    private SvgExpansion()
    {
    }

    /// <summary>Returns why a normalized document is too complex to draw, or null.</summary>
    public static string? Check(SvgDocument document)
    {
        var expansion = new SvgExpansion();
        foreach (var element in document.Root.Flatten()) expansion._ids.TryAdd(element.Get("id"), element);
        return IsWithinLimits(expansion.Count(document.Root, 0))
            ? null
            : FormattableString.Invariant($"The references in the SVG expand to more than {ReferencesMax:N0} ")
                + FormattableString.Invariant($"uses, {ElementsMax:N0} elements or {DepthMax} levels. ")
                + "Simplify the drawing.";
    }

    private static bool IsWithinLimits((long References, long Elements) count) =>
        count is { References: <= ReferencesMax, Elements: <= ElementsMax };

    private (long References, long Elements) Count(SvgElement element, int depth)
    {
        if (depth > DepthMax) return (0, ElementsMax + 1);
        // A cycle finds the initial value, and is not drawn.
        if (!_counts.TryAdd(element, default)) return _counts[element];
        var targets = FindReferences(element).Select(_ids.GetValueOrDefault).OfType<SvgElement>().ToList();
        var parts = element.Children.OfType<SvgElement>().Where(child => !Definitions.Contains(child.Name))
            .Concat(targets);
        (long References, long Elements) total = (targets.Count, 1);
        foreach (var part in parts.TakeWhile(_ => IsWithinLimits(total)))
        {
            var count = Count(part, depth + 1);
            total = (total.References + count.References, total.Elements + count.Elements);
        }

        return _counts[element] = total;
    }

    private static IEnumerable<string> FindReferences(SvgElement element) =>
        from value in element.Attributes.Values
        from id in element.Name == "use" && value is ['#', .. var target]
            ? [target]
            : CssText.FindUrls(value).Select(GetFragment)
        where id.Length > 0
        select id;

    private static string GetFragment(ReadOnlyMemory<char> url) =>
        url.Span is ['#', .. var rest] && rest.IndexOfAny("()'\"") is > 0 and var end ? rest[..end].ToString() : "";
}
