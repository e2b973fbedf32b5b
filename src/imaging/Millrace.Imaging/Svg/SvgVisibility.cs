using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Records the elements that a browser may hide or show because of CSS that cannot be evaluated.</summary>
internal sealed class SvgVisibility(SvgDocument document, SvgStyles styles)
{
    private static readonly string[] Switches = ["display", "visibility", "opacity"];

    /// <summary>Checks the functions that <see cref="CssAliases"/> has not replaced with a number.</summary>
    public void CheckOpacities(List<SvgElement> elements, List<CssItem> rules)
    {
        static bool IsUnknown(CssDeclaration each) =>
            CssAliases.Opacities.Contains(each.Name) && CssMath.IsFunction(CssAliases.Resolve(each).Value);
        if (!styles.Select(rules, IsUnknown).IsExact) document.AddWrong(document.Root, SvgGap.Opacity);
        foreach (var element in elements)
        {
            if (CssAliases.Opacities.Any(name => CssMath.IsFunction(styles.Find(element, name) ?? "")))
                document.AddWrong(element, SvgGap.Opacity);
        }
    }

    /// <param name="rules">The rules whose conditions <see cref="SvgConditions"/> could not decide.</param>
    public void CheckConditions(List<SvgElement> elements, List<CssItem> rules)
    {
        if (rules.Count == 0) return;
        var hiding = styles.Select(rules, Hides);
        var showing = styles.Select(rules, each => Switches.Contains(each.Name) && !Hides(each));
        foreach (var element in elements)
        {
            var hiddenBy = Array.FindAll(Switches, name => Hides(new(name, GetValue(element, name) ?? "")));
            var mayChange = hiddenBy.Length == 0
                ? MayApply(hiding, element, name: null)
                : Array.TrueForAll(hiddenBy, name => MayApply(showing, element, name));
            if (mayChange) document.AddWrong(element, SvgGap.Condition);
        }
    }

    /// <summary>Returns whether a declaration makes an element or its paint invisible.</summary>
    public static bool Hides(CssDeclaration declaration)
    {
        var (name, value, _) = CssAliases.Resolve(declaration);
        if (CssAliases.Opacities.Contains(name))
            return CssMath.IsFunction(value) || SvgStyles.ParseLength(value, 1, 1) <= 0;
        return (name, value.ToLowerInvariant()) is ("display", "none") or ("visibility", "hidden" or "collapse");
    }

    private string? GetValue(SvgElement element, string name) =>
        name == "visibility" ? styles.Inherit(element, name) : styles.Find(element, name);

    private bool MayApply(SvgCascade cascade, SvgElement element, string? name) =>
        !cascade.IsExact || styles.Match(cascade, element).Exists(each => name is null || each.Name == name);
}
