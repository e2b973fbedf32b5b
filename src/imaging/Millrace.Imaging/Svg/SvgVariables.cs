using Millrace.Imaging.Svg.Css;

namespace Millrace.Imaging.Svg;

/// <summary>
/// Applies CSS variables, which librsvg does not support. For each property that uses a variable anywhere, this class
/// computes the cascade and writes the resulting value to the style attribute of each element.
/// </summary>
internal sealed class SvgVariables
{
    private static readonly string[] InheritedPrefixes = ["fill", "stroke", "color", "font", "marker"];

    private readonly SvgCascade _cascade;
    private long _budget;
    private bool _isExact = true;
    private CssScope? _rootScope;

    private SvgVariables(SvgCascade cascade, long budget) => (_cascade, _budget) = (cascade, budget);

    /// <summary>Applies the variables. Returns false if the result may differ from a browser's.</summary>
    /// <param name="budget">The remaining work. It limits both the time and the growth of the document.</param>
    public static bool Apply(SvgElement root, ref long budget)
    {
        var elements = root.Flatten();
        var rules = SvgCascade.FindRules(elements);
        var users = elements.Where(UsesVariable).ToList();
        var declarations = rules.SelectMany(rule => CssDeclaration.From(rule.Block!))
            .Concat(users.SelectMany(element => element.Style));
        HashSet<string> properties =
            [.. declarations.Where(each => CssScope.UsesVariable(each.Value)).Select(each => each.Name)];
        if (users.Count + properties.Count == 0) return true;
        var cascade = new SvgCascade(rules, each => each.IsVariable || properties.Contains(each.Name), ref budget);
        var variables = new SvgVariables(cascade, budget);
        variables.Visit(root, new CssScope([], null));
        budget = variables._budget;
        return variables._isExact && cascade.IsExact && budget >= 0;
    }

    private static bool UsesVariable(SvgElement element) => element.Attributes.Values.Any(CssScope.UsesVariable);

    private void Visit(SvgElement element, CssScope inherited)
    {
        if (_budget < 0) return;
        var cascade = Enumerable.Reverse(_cascade.Find(element, ref _budget)).DistinctBy(each => each.Name)
            .ToLookup(each => each.IsVariable);
        var scope = cascade[true].Any()
            ? new CssScope(cascade[true].ToDictionary(each => each.Name, each => each.Value), inherited)
            : inherited;
        _rootScope ??= scope;
        // In a browser, the referenced content inherits the variables of each use element separately.
        if (element.Name == "use" && scope != _rootScope) _isExact = false;
        SubstituteAttributes(element, scope);
        SubstituteStyle(element, cascade[false], scope);
        foreach (var child in element.Children.OfType<SvgElement>()) Visit(child, scope);
    }

    private void SubstituteAttributes(SvgElement element, CssScope scope)
    {
        for (var index = 0; index < element.Attributes.Count; index++)
        {
            var (name, value) = element.Attributes.GetAt(index);
            if (SvgAllowlist.ValueAttributes.Contains(name) && CssScope.UsesVariable(value))
                element.Attributes.SetAt(index, scope.Substitute(value, ref _budget) ?? value);
        }
    }

    private void SubstituteStyle(SvgElement element, IEnumerable<CssDeclaration> declarations, CssScope scope)
    {
        List<CssDeclaration> resolved = [];
        foreach (var declaration in declarations.Where(each => CssScope.UsesVariable(each.Value)))
        {
            var value = scope.Substitute(declaration.Value, ref _budget) ?? GetUnsetValue(declaration.Name);
            if (value is not null) resolved.Add(declaration with { Value = value });
        }
        if (resolved.Count > 0) element.AddStyle(resolved);
    }

    // A property with an undefined variable is unset, but librsvg does not support that keyword.
    private static string? GetUnsetValue(string property) =>
        InheritedPrefixes.Any(prefix => property.StartsWith(prefix, StringComparison.Ordinal)) ? "inherit" : null;
}
