using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The filters that change colors and sharpness. They return false for invalid arguments.</summary>
internal static class ThumborEffects
{
    private const int BlurRadiusMax = 150;
    private const int NumberMax = 1_000_000;

    public static void AddBrightness(ThumborDraft draft, int percent) =>
        draft.Tones = draft.Tones with { Brightness = Add(draft.Tones.Brightness, percent) };

    public static void RotateHue(ThumborDraft draft, int degrees) =>
        draft.Tones = draft.Tones with { Hue = (int)Math.IEEERemainder(draft.Tones.Hue + degrees, 360) };

    public static bool AddToChannels(string[] arguments, ThumborDraft draft)
    {
        if (ParseIntegers(arguments, 100) is not [{ } red, { } green, { } blue]) return false;
        var old = draft.Tones.Offsets;
        draft.Tones = draft.Tones with { Offsets = new(Add(old.Red, red), Add(old.Green, green), Add(old.Blue, blue)) };
        return true;
    }

    // imagor's arguments are the changes of lightness and chroma in percent, and of the hue in degrees.
    public static bool Modulate(string[] arguments, ThumborDraft draft)
    {
        if (ParseIntegers(arguments, 900) is not [>= -100 and { } lightness, >= -100 and { } chroma, { } hue])
            return false;
        var factor = 1 + (lightness / 100m);
        draft.Tones = draft.Tones with
        {
            // Multiplying every channel equals a change of contrast around mid-gray plus a constant.
            Contrast = Math.Min(decimal.Round(draft.Tones.Contrast * factor, 4), 10),
            Brightness = (int)Math.Clamp(((draft.Tones.Brightness + 128) * factor) - 128, -255, 255),
            Saturation = 1 + (chroma / 100m),
        };
        RotateHue(draft, hue);
        return true;
    }

    public static bool Pixelate(string[] arguments, ThumborDraft draft)
    {
        if (UrlNumbers.ParseInteger(arguments.ElementAtOrDefault(0) ?? "10", 1, 1_000) is not { } side) return false;
        draft.Transform = draft.Transform with { Pixelate = side == 1 ? 0 : side };
        return true;
    }

    // The kernel adds the brightness last, so an earlier brightness filter is scaled too.
    public static void SetContrast(ThumborDraft draft, int percent)
    {
        var factor = draft.IsImagor
            ? 259 * (100 + percent) / (25_900m - (255 * percent))
            : (percent + 100) * (percent + 100) / 10_000m;
        draft.Tones = draft.Tones with
        {
            Contrast = Math.Min(decimal.Round(draft.Tones.Contrast * factor, 4), 10),
            Brightness = (int)Math.Clamp(draft.Tones.Brightness * factor, -255, 255),
        };
    }

    // thumbor takes a factor, and imagor a change in percent. Only values from 0 to 10 are ambiguous.
    public static bool SetSaturation(string[] arguments, ThumborDraft draft)
    {
        if (arguments is not [var text] || UrlNumbers.ParseDecimal(text, -100, 900) is not { } number) return false;
        var factor = number is >= 0 and <= 10 && !draft.IsImagor ? number : 1 + (number / 100);
        draft.Tones = draft.Tones with { Saturation = decimal.Round(factor, 4) };
        return true;
    }

    public static bool Blur(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length is not (1 or 2)
            || UrlNumbers.ParseDecimal(arguments[0], 0, NumberMax) is not { } radius
            || UrlNumbers.ParseDecimal(arguments[^1], 0, NumberMax) is not { } sigma)
        {
            return false;
        }
        var deviation = draft.IsImagor
            ? (arguments.Length == 1 ? radius / 2 : sigma)
            : GetDeviation((int)Math.Min(Math.Ceiling(radius), BlurRadiusMax), sigma > 0 ? sigma : radius);
        draft.Transform = draft.Transform with { Blur = UrlNumbers.ToSigma(deviation, TransformValues.BlurMax) };
        return true;
    }

    // thumbor cuts the Gaussian off at the radius, which weakens the blur. Returns the deviation of what remains.
    private static decimal GetDeviation(int radius, decimal sigma)
    {
        var (weights, squares) = (1.0, 0.0);
        for (var x = 1; x <= radius; x++)
        {
            var weight = 2 * Math.Exp(-0.5 * Math.Pow(x / (double)sigma, 2));
            (weights, squares) = (weights + weight, squares + (weight * x * x));
        }
        return (decimal)Math.Sqrt(squares / weights);
    }

    // thumbor's arguments are the amount, the radius and a flag. imagor has only a sigma.
    public static bool Sharpen(string[] arguments, ThumborDraft draft)
    {
        if (arguments.Length == 0 || UrlNumbers.ParseDecimal(arguments[0], 0, 100) is not { } amount
            || UrlNumbers.ParseDecimal(arguments[Math.Min(1, arguments.Length - 1)], 0, 100) is not { } radius)
        {
            return false;
        }
        draft.Transform = draft.Transform with { Sharpen = amount == 0 ? 0 : UrlNumbers.ToSigma(radius, 10) };
        return true;
    }

    private static int Add(int offset, int percent) => Math.Clamp(offset + (255 * percent / 100), -255, 255);

    private static int?[] ParseIntegers(string[] arguments, int max) =>
        [.. arguments.Select(text => UrlNumbers.ParseInteger(text, -max, max))];
}
