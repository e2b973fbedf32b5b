using System.Text.RegularExpressions;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The subset of Pango markup allowed in watermark text. Markup is excluded if it is slow to render or selects another
/// font family or style.
/// </summary>
internal static partial class WatermarkMarkup
{
    /// <summary>The description of the allowed markup, for error messages and documentation.</summary>
    public const string Allowed =
        "b, s, small, sub, sup, u and span (with the attributes foreground, background, alpha, size, weight and "
            + "underline)";

    /// <summary>
    /// Returns whether the text contains only allowed markup. Unbalanced tags are detected later, during rendering.
    /// </summary>
    public static bool IsAllowed(string text) => Markup().IsMatch(text);

    // Pango sizes are in units of 1/1024 point.
    [GeneratedRegex("""
        ^(?>
            [^<]
            | </?(?>b|small|sub|sup|s|u)>
            | </span>
            | <span (?>\x20+(?>
                (?>foreground|fgcolor|color|background|bgcolor|alpha|fgalpha|bgalpha|underline|strikethrough)
                    =["'][\w\#%.]*["']
                | (?>font_)?size=["'](?>\d{1,6}|medium|(?>xx?-)?(?>small|large))["']
                | (?>font_)?weight=["'](?>bold|normal)["']
                | letter_spacing=["']-?\d{1,6}["']
            ))* >
        )*\z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Markup();
}
