using System.Text.RegularExpressions;
using Millrace.Imaging.Formats.Svg;

namespace Millrace.Imaging.Svg;

/// <summary>Evaluates media queries like a browser with default settings, on a screen of the drawing's size.</summary>
internal static partial class SvgMediaQueries
{
    /// <summary>Returns whether a list of queries matches, or null if that is unknown.</summary>
    public static bool? Match(string queries, SvgSize size) => queries.ToLowerInvariant()
        .Split([",", " or "], StringSplitOptions.TrimEntries)
        .Select(query => MatchQuery(query, size)).Aggregate((any, each) => any | each);

    private static bool? MatchQuery(string query, SvgSize size)
    {
        var isNegated = query.StartsWith("not ", StringComparison.Ordinal);
        var terms = query[(isNegated ? 4 : 0)..].Split(" and ", StringSplitOptions.TrimEntries);
        return isNegated ^ terms.Aggregate((bool?)true, (all, term) => all & MatchTerm(term, size));
    }

    private static bool? MatchTerm(string term, SvgSize size)
    {
        if (term is "" or "screen" or "all" or "only screen" or "only all") return true;
        if (term is "print" or "only print" or "speech" or "tv" or "handheld" or "projection") return false;
        if (term is not ['(', .. var inner, ')'] || inner.Contains('(')) return null;
        return Array.ConvertAll(Operator().Split(inner), part => part.Trim()) switch
        {
            [var feature] => !MatchKeyword(feature, "none", size),
            [var feature, ":", var value] => MatchKeyword(feature, value, size) ?? MatchLimit(feature, value, size),
            [var left, var sign, var right] => Compare(left, sign, right, size),
            [var low, var first, var feature, var second, var high] =>
                Compare(low, first, feature, size) & Compare(feature, second, high, size),
            _ => null,
        };
    }

    private static bool? MatchKeyword(string feature, string value, SvgSize size) => feature switch
    {
        "orientation" => value == (size.Width > size.Height ? "landscape" : "portrait"),
        "prefers-color-scheme" => value == "light",
        "forced-colors" or "inverted-colors" or "-ms-high-contrast" => value == "none",
        _ when feature.StartsWith("prefers-", StringComparison.Ordinal) => value is "no-preference" or "none",
        _ => null,
    };

    private static bool? MatchLimit(string feature, string value, SvgSize size) =>
        feature.Replace("-webkit-", "", StringComparison.Ordinal).Split('-', 2) switch
        {
            ["min", var name] => Compare(name, ">=", value, size),
            ["max", var name] => Compare(name, "<=", value, size),
            _ => Compare(feature, "=", value, size),
        };

    private static bool? Compare(string left, string sign, string right, SvgSize size)
    {
        var difference = Measure(left, size) - Measure(right, size);
        if (float.IsNaN(difference)) return null;
        return sign.Contains(difference switch { < 0 => '<', > 0 => '>', _ => '=' });
    }

    private static float Measure(string text, SvgSize size) => text.Split('/', StringSplitOptions.TrimEntries) switch
    {
        ["width"] => (float)size.Width,
        ["height"] => (float)size.Height,
        ["aspect-ratio"] => (float)(size.Width / size.Height),
        ["resolution" or "device-pixel-ratio"] => 1,
        [[.. var dots, 'd', 'p', 'i']] => Parse(dots) / 96,
        [var value] => Parse(value.Replace("dppx", "", StringComparison.Ordinal)),
        [var width, var height] => Parse(width) / Parse(height),
        _ => float.NaN,
    };

    private static float Parse(string length) => SvgStyles.ParseLength(length, float.NaN, (float)SvgFrame.FontSize);

    [GeneratedRegex("([<>]=?|[=:])")]
    private static partial Regex Operator();
}
