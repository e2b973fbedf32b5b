using System.Text;
using System.Text.RegularExpressions;

namespace Millrace.Imaging.Svg.Css;

/// <summary>
/// Removes the CSS that could load another file. Only functions and at-rules can do that, so both have an allowlist.
/// Each item is checked as plain text and written with a delimiter after it. Safety therefore does not depend on a
/// browser splitting the text in the same way as <see cref="CssParser"/>.
/// </summary>
internal static partial class CssSanitizer
{
    // image(), image-set(), src() and attr() are absent because they can turn a string into a URL.
    private static readonly HashSet<string> Functions = CssText.CreateSet(
        """
        url var calc min max clamp round mod rem abs sign sin cos tan asin acos atan atan2 pow sqrt hypot
        rgb rgba hsl hsla hwb lab lch oklab oklch color color-mix light-dark icc-color
        matrix matrix3d translate translateX translateY translateZ translate3d scale scaleX scaleY scaleZ scale3d
        rotate rotateX rotateY rotateZ rotate3d skew skewX skewY perspective
        blur brightness contrast drop-shadow grayscale hue-rotate invert opacity saturate sepia
        circle ellipse inset polygon path rect xywh ray cubic-bezier steps linear format local tech
        linear-gradient radial-gradient conic-gradient repeating-linear-gradient repeating-radial-gradient
        not is where has lang dir nth-child nth-last-child nth-of-type nth-last-of-type media supports selector
        """);

    private static readonly HashSet<string> AtRules =
        CssText.CreateSet("media supports font-face keyframes -webkit-keyframes layer property container");

    /// <summary>Returns a style sheet or style attribute without its unsafe items.</summary>
    /// <param name="removed">Called with the text of each item that is removed.</param>
    public static string Sanitize(string css, Action<string> removed)
    {
        var output = new StringBuilder();
        Write(CssParser.Parse(css), output, removed);
        return output.ToString();
    }

    /// <summary>Returns a declaration, a selector or an attribute value, or null if it may load a file.</summary>
    public static string? SanitizeItem(string text) =>
        CssFragments.Encode(text) is var safe && IsSafe(safe) ? safe : null;

    private static bool IsSafe(string text)
    {
        if (!text.AsSpan().ContainsAny('(', '@')) return true;
        // An escape could disguise a name, as in \75rl(…).
        return !DisguisingEscape().IsMatch(text)
            && CssText.FindFunctions(text).All(each => each.Name.Length == 0 || Functions.Contains(each.Name))
            && CssText.FindAtRules(text).All(AtRules.Contains)
            && CssText.FindUrls(text).All(IsSafeUrl);
    }

    private static bool IsSafeUrl(ReadOnlyMemory<char> url) =>
        url.Span.StartsWith('#') || InertData().IsMatch(url.Span);

    private static void Write(List<CssItem> items, StringBuilder output, Action<string> removed)
    {
        foreach (var (text, block) in items)
        {
            // These statements load nothing, and removing them rarely changes a drawing.
            if (IsAtRule(text, "@charset") || IsAtRule(text, "@namespace")) continue;
            if (SanitizeItem(text) is not { } safe)
            {
                removed(text);
                continue;
            }
            output.Append(safe).Append(block is null ? ';' : '{');
            if (block is null) continue;
            Write(block, output, removed);
            output.Append('}');
        }
    }

    private static bool IsAtRule(string text, string name) => text.StartsWith(name, StringComparison.OrdinalIgnoreCase);

    // Escaped punctuation, as in the class name sm\:w-1\/2, cannot spell a function or an at-rule.
    [GeneratedRegex(@"\\(?![:/.\[\]%!+,#])")]
    private static partial Regex DisguisingEscape();

    // No browser parses these types as a document. Tools give fonts many types, or none.
    [GeneratedRegex(
        """
        ^data:(?:
            image/(?:png|jpe?g|gif|webp|avif)
          | (?:font/|application/(?:x-)?font|application/(?:x-)?woff)[a-z0-9-]{0,32}
          | application/vnd\.ms-(?:opentype|fontobject)
          | (?:application|binary)/octet-stream
        )?;
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex InertData();
}
