using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg.Css;

/// <summary>
/// Says what a property can do to a drawing. Browsers keep gaining properties, so one that is not listed counts as
/// able to hide content.
/// </summary>
internal static partial class CssProperties
{
    private const int FamilyLengthMax = 32;

    // These decide what is visible and where, or what a text means. Each is drawn, rewritten or checked.
    private static readonly HashSet<string> Structural = CssText.CreateSet(
        """
        display visibility content overflow filter clip-path clip-rule fill-rule mask mask-image mask-mode mask-type
        transform transform-origin transform-box translate rotate scale offset offset-path
        x y cx cy r rx ry width height d stroke-dasharray stroke-dashoffset marker marker-start marker-mid marker-end
        text-decoration text-decoration-line text-transform font-variant-position baseline-shift direction unicode-bidi
        """);

    // Each name includes those that start with it and a hyphen. The groups are the style of SVG, the layout and the
    // behavior of pages, which do not apply to shapes, and what editors store in a style.
    private static readonly HashSet<string> Harmless = CssText.CreateSet(
        """
        fill stroke color opacity stop flood lighting paint vector shape image isolation mix enable buffered
        font letter word line white writing glyph kerning alignment dominant baseline text-anchor text-decoration
        text-rendering text-shadow text-orientation

        background border box outline margin padding inset top right bottom left position z-index float clear clip
        min max block inline aspect object overflow overscroll scroll scrollbar resize flex grid gap row column columns
        align justify place order vertical list table caption empty counter quotes break page orphans widows
        hyphens hyphenate tab text-align text-indent text-overflow text-size text-wrap text-underline text-emphasis
        text-stroke text-fill text-spacing text-box backface backdrop perspective transform-style container
        animation transition will cursor pointer user touch tap caret accent appearance print forced speak
        ruby math view anchor locale rtl interpolate

        solid inkscape sodipodi data window bleed
        viewbox preserveaspectratio dx dy pathlength textlength lengthadjust lang xml src
        """);

    private static readonly HashSet<string> Defaults =
        CssText.CreateSet("none normal auto visible 1 100% initial inherit unset revert");

    /// <summary>Returns whether a property changes more than the style, or might do so.</summary>
    public static bool AffectsContent(string name) => Structural.Contains(name) || !IsHarmless(name);

    /// <summary>Returns whether a declaration may have an effect that is neither drawn nor checked.</summary>
    public static bool IsUnknown(CssDeclaration declaration)
    {
        var (name, value, _) = declaration;
        if (Structural.Contains(name) || IsHarmless(name)) return false;
        return name == "all" || !IsDefault(value);
    }

    /// <summary>Returns whether a value leaves any property without an effect on the content.</summary>
    public static bool IsDefault(string value) => Defaults.Contains(value) || InertValue().IsMatch(value);

    /// <summary>Returns whether a set has a name, or a part of it that ends before a hyphen.</summary>
    public static bool IsInFamily(string name, HashSet<string> families)
    {
        var lookup = families.GetAlternateLookup<ReadOnlySpan<char>>();
        foreach (var word in name.AsSpan().Split('-'))
        {
            if (lookup.Contains(name.AsSpan(..word.End))) return true;
            if (word.End.Value > FamilyLengthMax) break;
        }
        return false;
    }

    // Browsers ignore a malformed name, and the properties of other vendors.
    private static bool IsHarmless(string name) =>
        name is [] or ['-', ..] || !name.All(CssText.IsNameCharacter) || IsInFamily(name, Harmless);

    // A color is style, and no property takes the other values. They come from editors and from broken comments.
    [GeneratedRegex("^(?:$|#[0-9a-fA-F]+$|true$|false$|//)")]
    private static partial Regex InertValue();
}
