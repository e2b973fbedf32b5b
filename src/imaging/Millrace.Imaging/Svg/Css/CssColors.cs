using System.Globalization;

namespace Millrace.Imaging.Svg.Css;

/// <summary>Reads how opaque a paint is. librsvg parses its color.</summary>
internal static class CssColors
{
    /// <summary>Returns the alpha from 0 to 1. It is 1 for a gradient and for an invalid paint.</summary>
    public static float GetAlpha(string paint) => paint.ToLowerInvariant() switch
    {
        "none" or "transparent" => 0,
        ['#', _, _, _, var digit] => ParseHex($"{digit}{digit}"),
        ['#', _, _, _, _, _, _, var high, var low] => ParseHex($"{high}{low}"),
        var function => function.Split([' ', ',', '/', '(', ')'], StringSplitOptions.RemoveEmptyEntries)
            is [not "url", _, _, _, var alpha] ? ParseOpacity(alpha) : 1,
    };

    /// <summary>Converts a number or a percentage to the range from 0 to 1. Other values are 1.</summary>
    public static float ParseOpacity(string? text) =>
        ParseFraction(text ?? "") is var fraction && float.IsNaN(fraction) ? 1 : Math.Clamp(fraction, 0, 1);

    /// <summary>Converts a number or a percentage. Returns NaN for other values.</summary>
    public static float ParseFraction(string text)
    {
        if (!float.TryParse(text.TrimEnd('%'), CultureInfo.InvariantCulture, out var number)) return float.NaN;
        return text.EndsWith('%') ? number / 100 : number;
    }

    private static float ParseHex(string digits) =>
        byte.TryParse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture, out var value) ? value / 255f : 1;
}
