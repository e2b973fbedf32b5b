using System.Globalization;
using System.Text.RegularExpressions;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// The subset of Pango markup allowed in watermark text. Markup is excluded if it is slow to render or selects another
/// font family or style.
/// </summary>
public static partial class WatermarkMarkup
{
    /// <summary>The description of the allowed markup, for error messages and documentation.</summary>
    public const string Allowed =
        "b, s, small, sub, sup, u and span (with the attributes foreground, background, alpha, size, weight, "
            + "underline and lang)";

    // The size of text without markup is 16 pixels.
    private const int DefaultSize = 16 * 1_024;

    /// <summary>
    /// Returns whether the text contains only allowed markup. Unbalanced tags are detected later, during rendering.
    /// </summary>
    public static bool IsAllowed(string text) => Markup().IsMatch(text);

    /// <summary>Returns markup whose letters are larger by a factor. It can exceed the limits of a text.</summary>
    public static string Scale(string text, double factor)
    {
        var sized = FormattableString.Invariant($"<span size='{DefaultSize}'>{text}</span>");
        return ScaleSpacing(Multiply(FontSize(), sized, factor), factor);
    }

    /// <summary>Multiplies the distances between letters.</summary>
    public static string ScaleSpacing(string text, double factor) => Multiply(LetterSpacing(), text, factor);

    private static string Multiply(Regex number, string text, double factor) => number.Replace(text, match =>
        ((int)(int.Parse(match.ValueSpan, CultureInfo.InvariantCulture) * factor))
            .ToString(CultureInfo.InvariantCulture));

    [GeneratedRegex("""(?<=<span[^<>]* (?:font_)?size=["'])[0-9]{1,6}""")]
    private static partial Regex FontSize();

    [GeneratedRegex("""(?<=<span[^<>]* letter_spacing=["'])-?[0-9]{1,6}""")]
    private static partial Regex LetterSpacing();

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
                | lang=["'][a-zA-Z]{2,3}(?>[-_][a-zA-Z0-9]{2,8}){0,2}["']
                | letter_spacing=["']-?\d{1,6}["']
            ))* >
        )*\z
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Markup();
}
