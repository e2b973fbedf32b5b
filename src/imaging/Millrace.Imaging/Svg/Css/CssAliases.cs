using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg.Css;

/// <summary>Replaces declarations that librsvg would ignore with others that have the same effect.</summary>
internal static partial class CssAliases
{
    public const string PlusLighter = "plus-lighter";

    public static readonly string[] Opacities =
        ["opacity", "fill-opacity", "stroke-opacity", "stop-opacity", "flood-opacity"];

    private static readonly string[] Lines = ["underline", "overline", "line-through"];

    private static readonly Dictionary<string, (string Value, bool IsInherited)> InitialValues = new()
    {
        ["fill"] = ("black", true),
        ["stroke"] = ("none", true),
        ["fill-opacity"] = ("1", true),
        ["stroke-opacity"] = ("1", true),
        ["visibility"] = ("visible", true),
        ["display"] = ("inline", false),
        ["opacity"] = ("1", false),
        ["clip-path"] = ("none", false),
        ["mask"] = ("none", false),
        ["filter"] = ("none", false),
    };

    public static CssDeclaration Resolve(CssDeclaration declaration)
    {
        var (name, value, isImportant) = declaration;
        if (name is not ("text-decoration" or "text-decoration-line"))
            return new(name, Resolve(name, value), isImportant);
        var lines = value.ToLowerInvariant().Split(CssText.Whitespace).Intersect(Lines).DefaultIfEmpty("none");
        return new("text-decoration", string.Join(' ', lines), isImportant);
    }

    /// <summary>Returns the properties that the shorthand <c>font</c> sets, or else the declaration itself.</summary>
    public static IEnumerable<CssDeclaration> ExpandFont(CssDeclaration declaration)
    {
        if (declaration.Name != "font") return [declaration];
        if (FontShorthand().Match(declaration.Value) is not { Success: true } font) return [declaration];
        return ((string[])["style", "weight", "size", "family"])
            .Select(part => new CssDeclaration("font-" + part, font.Groups[part].Value));
    }

    private static string Resolve(string name, string value)
    {
        if (value is "initial" or "unset" or "revert" && InitialValues.TryGetValue(name, out var initial))
            return value != "initial" && initial.IsInherited ? "inherit" : initial.Value;
        return name switch
        {
            "display" when LayoutMode().IsMatch(value) => "inline",
            // librsvg would draw such text upward. The modes differ only in the order of lines, and SVG has one line.
            "writing-mode" when value is "vertical-lr" or "sideways-rl" => "vertical-rl",
            // Of the blend modes that librsvg has, screen is closest to an addition.
            "mix-blend-mode" when value == PlusLighter => "screen",
            // Pango would take digits and spaces from an emoji font. It finds that font for emoji by itself.
            "font" or "font-family" => value.Replace("emoji", "unused", StringComparison.OrdinalIgnoreCase),
            // Some optimizers flatten a gradient completely, and browsers then paint its last color.
            "gradientTransform" when RightAngleSkew().IsMatch(value) => "scale(0.001)",
            _ when Opacities.Contains(name) && CssMath.IsComputed(value) => ComputeOpacity(value),
            _ => ChooseLight(value),
        };
    }

    private static string ComputeOpacity(string function)
    {
        var opacity = CssMath.Evaluate(function, CssColors.ParseFraction);
        return float.IsNaN(opacity) ? function : FormattableString.Invariant($"{Math.Clamp(opacity, 0, 1)}");
    }

    private static string ChooseLight(string value) =>
        value.Contains("light-dark(", StringComparison.Ordinal) ? LightDark().Replace(value, "$1") : value;

    [GeneratedRegex(@"skew[XY]\(-?90\)")]
    private static partial Regex RightAngleSkew();

    [GeneratedRegex("^(?:(?:inline-)?(?:flex|grid)|flow-root|contents)$")]
    private static partial Regex LayoutMode();

    [GeneratedRegex(@"light-dark\(((?>[^(),]|\([^()]*\))+),(?>[^()]|\([^()]*\))+\)")]
    private static partial Regex LightDark();

    [GeneratedRegex(
        """
        ^(?: (?: (?<style>italic|oblique) | (?<weight>bold|[1-9]00) | [a-z-]+ ) \s+ ){0,4}
        (?<size>[0-9.]+[a-z%]+) (?:\s*/\s*\S+)? \s+ (?<family>.+)
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex FontShorthand();
}
