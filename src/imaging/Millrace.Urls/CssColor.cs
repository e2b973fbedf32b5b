using Millrace.Imaging.Transforms;

namespace Millrace.Urls;

/// <summary>Parses CSS colors: names, hex digits with an optional <c>#</c>, <c>rgb()</c> and <c>hsl()</c>.</summary>
internal static class CssColor
{
    private const int LengthMax = 100;

    /// <summary>Returns the color, or null if the text is not a supported color.</summary>
    public static Color? Parse(string text)
    {
        if (text.Length is 0 or > LengthMax) return null;
        text = text.ToLowerInvariant();
        if (TransformValues.Background.Read(text, out var hex)) return hex ?? default(Color);
        return text.Split('(') is [var function, [.. var arguments, ')']]
            ? ParseFunction(function, arguments.Split([',', ' ', '/', '+'], StringSplitOptions.RemoveEmptyEntries))
            : ParseName(text);
    }

    private static Color? ParseName(string name)
    {
        var color = System.Drawing.Color.FromName(name.Replace("grey", "gray", StringComparison.Ordinal));
        return color is { IsKnownColor: true, IsSystemColor: false } ? new Color(color.R, color.G, color.B) : null;
    }

    private static Color? ParseFunction(string name, string[] arguments)
    {
        if (arguments.Length is not (3 or 4)) return null;
        var color = name switch
        {
            "rgb" or "rgba" => ParseRgb(arguments),
            "hsl" or "hsla" => ParseHsl(arguments),
            _ => null,
        };
        if (arguments.Length == 3) return color;
        return color is { } opaque && ParseFraction(arguments[3], 1) is { } alpha
            ? opaque with { Alpha = ToByte(alpha) }
            : null;
    }

    private static Color? ParseRgb(string[] arguments) =>
        (ParseFraction(arguments[0], 255), ParseFraction(arguments[1], 255), ParseFraction(arguments[2], 255))
            is ({ } red, { } green, { } blue)
            ? new Color(ToByte(red), ToByte(green), ToByte(blue))
            : null;

    private static Color? ParseHsl(string[] arguments)
    {
        var degrees = UrlNumbers.ParseDecimal(arguments[0].Replace("deg", "", StringComparison.Ordinal), -360, 720);
        if ((degrees, ParseFraction(arguments[1], 100), ParseFraction(arguments[2], 100))
            is not ({ } hue, { } saturation, { } lightness))
        {
            return null;
        }
        var amplitude = saturation * Math.Min(lightness, 1 - lightness);
        return new Color(GetChannel(0), GetChannel(240), GetChannel(120));

        // A channel is at its maximum within 60° of its own hue, and at its minimum beyond 120°.
        byte GetChannel(int offset)
        {
            var angle = (hue + offset + 360) % 360;
            return ToByte(lightness + (amplitude * Math.Clamp((90 - Math.Min(angle, 360 - angle)) / 30, -1, 1)));
        }
    }

    private static decimal? ParseFraction(string text, int scale) => text.EndsWith('%')
        ? UrlNumbers.ParseDecimal(text[..^1], 0, 100) / 100
        : UrlNumbers.ParseDecimal(text, 0, scale) / scale;

    private static byte ToByte(decimal fraction) => (byte)Math.Round(fraction * 255, MidpointRounding.AwayFromZero);
}
