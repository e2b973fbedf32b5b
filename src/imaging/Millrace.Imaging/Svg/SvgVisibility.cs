using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>Records the elements that a browser may hide or show because of CSS that cannot be evaluated.</summary>
/// <param name="variables">The result of <see cref="SvgVariableUses.FindDecisive"/>.</param>
internal sealed class SvgVisibility(SvgDocument document, SvgStyles styles, HashSet<string> variables)
{
    private const int NamesMax = 3;
    private const int NameLengthMax = 40;

    /// <summary>The properties that hide a whole element.</summary>
    public static readonly string[] Switches = ["display", "visibility", "opacity"];

    /// <summary>The properties that hide a part of an element.</summary>
    public static readonly string[] Paints = ["fill", "fill-opacity", "stroke", "stroke-opacity"];

    /// <summary>Checks the functions that <see cref="CssAliases"/> has not replaced with a number.</summary>
    public void CheckOpacities(List<SvgElement> elements)
    {
        static bool IsUnknown(CssDeclaration each) =>
            CssAliases.Opacities.Contains(each.Name) && CssMath.IsComputed(CssAliases.Resolve(each).Value);
        if (!styles.IsExact(IsUnknown)) document.AddWrong(document.Root, SvgGap.Opacity);
        foreach (var element in elements)
        {
            if (CssAliases.Opacities.Any(name => CssMath.IsComputed(styles.Find(element, name) ?? "")))
                document.AddWrong(element, SvgGap.Opacity);
        }
    }

    public void CheckUnknownProperties(List<SvgElement> elements)
    {
        var cascade = styles.Select(CssProperties.IsUnknown);
        if (!cascade.IsExact) document.AddWrong(document.Root, SvgGap.Selector);
        var found = elements.SelectMany(each => styles.Cascade(cascade, each), (owner, each) => (owner, each.Name))
            .ToList();
        var names = found.Select(each => string.Concat(each.Name.Take(NameLengthMax))).Distinct().Take(NamesMax);
        var reason = SvgGap.DescribeProperties(names);
        foreach (var owner in found.Select(each => each.owner).Distinct()) document.AddWrong(owner, reason);
    }

    /// <summary>Checks the variables that <see cref="SvgVariables"/> could not apply.</summary>
    public void CheckVariables(List<SvgElement> elements)
    {
        if (variables.Count == 0) return;
        var definitions = styles.Select(each => variables.Contains(each.Name));
        var hasExactUses = styles.IsExact(
            each => CssScope.UsesVariable(each.Value) && CssProperties.AffectsContent(each.Name));
        if (!definitions.IsExact || !hasExactUses) document.AddWrong(document.Root, SvgGap.Selector);
        var scopes = elements.Skip(1).Where(each => styles.Cascade(definitions, each).Count > 0).ToHashSet();
        bool IsInScope(SvgElement? element) =>
            element is not null && (scopes.Contains(element) || IsInScope(element.Parent));
        if (elements.Exists(each => each.Name == "use" && IsInScope(each)))
            document.AddWrong(document.Root, SvgGap.Variable);
    }

    /// <param name="rules">The rules whose conditions <see cref="SvgConditions"/> could not decide.</param>
    public void CheckConditions(List<SvgElement> elements, List<CssItem> rules)
    {
        if (rules.Count == 0) return;
        var changing = styles.Select(rules, MayChangeVisibleElement);
        var showing = styles.Select(rules, each => IsSwitchOrPaint(each.Name) && !Hides(each));
        foreach (var element in elements)
        {
            var hiddenBy = Array.FindAll(Switches, name => IsHidden(element, name));
            var mayChange = hiddenBy.Length == 0
                ? MayApply(changing, element, name: null) || MayGainPaint(showing, element)
                : Array.TrueForAll(hiddenBy, name => MayApply(showing, element, name));
            if (mayChange) document.AddWrong(element, SvgGap.Condition);
        }
    }

    /// <summary>Returns whether a declaration makes an element or its paint invisible.</summary>
    public static bool Hides(CssDeclaration declaration)
    {
        var (name, value, _) = CssAliases.Resolve(declaration);
        if (CssAliases.Opacities.Contains(name)) return CssMath.IsComputed(value) || CssColors.ParseOpacity(value) == 0;
        return name switch
        {
            "display" => value.Equals("none", StringComparison.OrdinalIgnoreCase),
            "visibility" => value.ToLowerInvariant() is "hidden" or "collapse",
            "fill" or "stroke" or "color" => CssColors.GetAlpha(value) == 0,
            _ => name is "font-size" or "stroke-width" && SvgStyles.ParseLength(value, 1, 1) == 0,
        };
    }

    public static bool IsSwitchOrPaint(string name) => Switches.Contains(name) || Paints.Contains(name);

    private bool MayChangeVisibleElement(CssDeclaration declaration)
    {
        if (Hides(declaration) || variables.Contains(declaration.Name)) return true;
        if (Switches.Contains(declaration.Name)) return CssScope.UsesVariable(declaration.Value);
        return CssProperties.AffectsContent(declaration.Name);
    }

    // A further outline of a filled shape is style.
    private bool MayGainPaint(SvgCascade showing, SvgElement element) =>
        (IsHidden(element, "fill") || IsHidden(element, "fill-opacity"))
        && Array.Exists(Paints, name => IsHidden(element, name) && MayApply(showing, element, name));

    private bool IsHidden(SvgElement element, string name)
    {
        var value = name is "display" or "opacity" ? styles.Find(element, name) : styles.Inherit(element, name);
        return value is null ? name == "stroke" : Hides(new(name, value));
    }

    private bool MayApply(SvgCascade cascade, SvgElement element, string? name) =>
        !cascade.IsExact || styles.Match(cascade, element).Exists(each => name is null || each.Name == name);
}
