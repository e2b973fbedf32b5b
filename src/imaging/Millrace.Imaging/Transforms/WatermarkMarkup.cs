using System.Text.RegularExpressions;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The part of Pango's markup that the texts of watermarks may have: what needs no other font than the two that kernels
/// hold open, and no letters that take long to draw.
/// </summary>
internal static partial class WatermarkMarkup
{
    /// <summary>What may stand in it, for whoever wrote something else.</summary>
    public const string Allowed =
        "b, s, small, sub, sup, u, and span with foreground, background, alpha, size, weight, underline";

    /// <summary>Whether a text has no other markup. Whether each part is closed again, drawing it shows.</summary>
    public static bool IsAllowed(string text) => Markup().IsMatch(text);

    // A size is in 1,024ths of a point.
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
