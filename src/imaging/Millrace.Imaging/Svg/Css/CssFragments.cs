using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg.Css;

/// <summary>
/// Changes the spelling of references such as <c>url('#Gradient_(1)')</c>. Neither spelling contains a character that
/// could start a function, so the result is inert even where a parser does not see a URL.
/// </summary>
internal static partial class CssFragments
{
    /// <summary>Percent-encodes the IDs that <see cref="CssSanitizer"/> would mistake for functions.</summary>
    public static string Encode(string css) => Reference().Replace(css, match =>
        match.Groups["id"].ValueSpan.ContainsAny("()@\\")
            ? $"url(#{Uri.EscapeDataString(GetId(match))})"
            : match.Value);

    /// <summary>Replaces percent-encoding, which librsvg does not decode, with CSS escapes.</summary>
    public static string Decode(string css) => Reference().Replace(css, match =>
        match.Groups["id"].ValueSpan.Contains('%')
            ? $"url(#{string.Concat(GetId(match).Select(Escape))})"
            : match.Value);

    private static string GetId(Match match) =>
        Uri.UnescapeDataString(match.Groups["id"].Value.Replace("\\", "", StringComparison.Ordinal));

    private static string Escape(char letter) => CssText.IsNameCharacter(letter) ? $"{letter}" : $"\\{(int)letter:x6}";

    [GeneratedRegex(
        """
        url\(\s*(?:
            "\#(?<id>(?>[^"\\\n]|\\[()@]){1,1024})"
          | '\#(?<id>(?>[^'\\\n]|\\[()@]){1,1024})'
          | \#(?<id>(?>[^\s()"'\\]|\\[()@]){1,1024})
        )\s*\)
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Reference();
}
