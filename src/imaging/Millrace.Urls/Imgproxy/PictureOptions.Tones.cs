using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

public static partial class PictureOptions
{
    private const string Factor = "a number from 0 to 10";
    private const string OwnPalette = "Colours may differ by shades: how imgproxy mixes them is not public.";

    private static readonly Color Black = new(0, 0, 0);
    private static readonly Color White = new(255, 255, 255);
    private static readonly Color LightGray = new(0xb3, 0xb3, 0xb3);

    private static PictureOption[] Tone() =>
    [
        Of("adjust", ["a"], "BRIGHTNESS:CONTRAST:SATURATION as in the options of these names", "All three in one.",
            (ref d, ref a) => Brightness(ref d, ref a) && Contrast(ref d, ref a) && Saturation(ref d, ref a)),
        Of("brightness", ["br"], "a whole number from -255 to 255", "Added to each channel.", Brightness, OwnPalette),
        Of("contrast", ["co"], Factor, "Multiplies how far colours are from middle grey.", Contrast, OwnPalette),
        Of("saturation", ["sa"], Factor, "Multiplies how far colours are from grey.", Saturation, OwnPalette),
        Of("monochrome", ["mc"], "INTENSITY:COLOR, from 0 to 1 and hex digits", "Shades of one colour.",
            Monochrome, OwnPalette),
        Of("duotone", ["dt"], "INTENSITY:DARK:LIGHT, from 0 to 1 and hex digits", "Shades from one colour to another.",
            Duotone, OwnPalette),
        Of("colorize", ["col"], "OPACITY:COLOR:KEEP_ALPHA, from 0 to 1, hex digits, and 1 or 0",
            "Lays a colour over the picture.", Colorize),
        Of("gradient", ["gr"], $"OPACITY:COLOR:DIRECTION:START:STOP, from 0 to 1, hex digits, {Way}",
            "Lays a colour over the picture that fades in.", Gradient),
    ];

    private static bool Brightness(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var tones = draft.Tones ?? Tones.None;
        var value = tones.Brightness;
        var read = arguments.Whole(ref value, -255, 255);
        draft.Tones = tones with { Brightness = value };
        return read;
    }

    private static bool Contrast(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var tones = draft.Tones ?? Tones.None;
        var value = tones.Contrast;
        var read = Decimals(ref value, ref arguments, 10);
        draft.Tones = tones with { Contrast = value };
        return read;
    }

    private static bool Saturation(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var tones = draft.Tones ?? Tones.None;
        var value = tones.Saturation;
        var read = Decimals(ref value, ref arguments, 10);
        draft.Tones = tones with { Saturation = value };
        return read;
    }

    private static bool Monochrome(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (intensity, color) = (0m, LightGray);
        if (!Decimals(ref intensity, ref arguments, 1) || !Opaque(ref color, ref arguments)) return false;
        var tone = intensity == 0 ? (Monochrome?)null : new Monochrome(intensity, color);
        draft.Tones = (draft.Tones ?? Tones.None) with { Monochrome = tone };
        return true;
    }

    private static bool Duotone(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (intensity, dark, light) = (0m, Black, White);
        if (!Decimals(ref intensity, ref arguments, 1)) return false;
        if (!Opaque(ref dark, ref arguments) || !Opaque(ref light, ref arguments)) return false;
        var tone = intensity == 0 ? (Duotone?)null : new Duotone(intensity, dark, light);
        draft.Tones = (draft.Tones ?? Tones.None) with { Duotone = tone };
        return true;
    }

    private static bool Colorize(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (opacity, color, keepsAlpha) = (0m, Black, false);
        if (!Decimals(ref opacity, ref arguments, 1) || !Opaque(ref color, ref arguments)) return false;
        arguments.Switch(ref keepsAlpha);
        var tone = opacity == 0 ? (Colorize?)null : new Colorize(opacity, color, keepsAlpha);
        draft.Tones = (draft.Tones ?? Tones.None) with { Colorize = tone };
        return true;
    }

    private static bool Gradient(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (opacity, color) = (0m, Black);
        if (!Decimals(ref opacity, ref arguments, 1) || !Opaque(ref color, ref arguments)) return false;
        if (!Fade(ref arguments, out var fade)) return false;
        var tone = opacity == 0 ? (Gradient?)null : new Gradient(opacity, color, fade);
        draft.Tones = (draft.Tones ?? Tones.None) with { Gradient = tone };
        return true;
    }

    private static bool Decimals(ref decimal value, ref OptionArguments arguments, double max)
    {
        var number = (double)value;
        var read = arguments.Number(ref number, 0, max);
        value = decimal.Round((decimal)number, 4);
        return read;
    }

    private static bool Opaque(ref Color color, ref OptionArguments arguments)
    {
        var digits = arguments.Take();
        if (digits.IsEmpty) return true;
        Color? found = null;
        var read = OptionArguments.HexColor(digits, ref found);
        color = found ?? color;
        return read;
    }
}
