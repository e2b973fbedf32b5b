namespace Millrace.Imaging.Transforms;

/// <summary>Parses and formats the comma-separated values of the color adjustment parameters.</summary>
internal static class ToneValues
{
    private const string FractionAllowed = "a number from 0.0001 to 1 with at most four decimal places";

    private static readonly ParameterValue<decimal> Opacity = TransformValues.TenThousandths(0.0001m, 1);

    public static ParameterValue<Monochrome> Monochrome { get; } =
        new($"INTENSITY,COLOR, where INTENSITY is {FractionAllowed}; COLOR is a hex color (rrggbb)", ReadMonochrome);

    public static ParameterValue<Duotone> Duotone { get; } =
        new($"INTENSITY,DARK,LIGHT, where INTENSITY is {FractionAllowed}; DARK and LIGHT are hex colors (rrggbb)",
            ReadDuotone);

    public static ParameterValue<Colorize> Colorize { get; } =
        new(
            $"'OPACITY,COLOR' or 'OPACITY,COLOR,keep-alpha', where OPACITY is {FractionAllowed}; COLOR is a hex color "
            + "(rrggbb)",
            ReadColorize);

    public static ParameterValue<Gradient> Gradient { get; } = new(
        $"OPACITY,COLOR,DIRECTION,START,STOP, where OPACITY is {FractionAllowed}; COLOR is a hex color (rrggbb); "
        + $"{FilterValues.FadesAllowed}", ReadGradient);

    public static ParameterValue<ChannelOffsets> Offsets { get; } =
        new("RED,GREEN,BLUE, each an integer from -255 to 255", ReadOffsets);

    public static string? Format(ChannelOffsets value) =>
        value == default ? null : FormattableString.Invariant($"{value.Red},{value.Green},{value.Blue}");

    public static string? Format(Monochrome? value) =>
        value is { } v ? $"{TransformSerializer.Factor(v.Intensity)},{TransformSerializer.Color(v.Color)}" : null;

    public static string? Format(Duotone? value) => value is { } v
        ? $"{TransformSerializer.Factor(v.Intensity)},{TransformSerializer.Color(v.Dark)},"
            + $"{TransformSerializer.Color(v.Light)}"
        : null;

    public static string? Format(Colorize? value) => value is { } v
        ? $"{TransformSerializer.Factor(v.Opacity)},{TransformSerializer.Color(v.Color)}"
            + $"{(v.KeepsAlpha ? ",keep-alpha" : "")}"
        : null;

    public static string? Format(Gradient? value) => value is { } v
        ? $"{TransformSerializer.Factor(v.Opacity)},{TransformSerializer.Color(v.Color)},{FilterValues.Format(v.Fade)}"
        : null;

    private static bool ReadOffsets(string text, out ChannelOffsets value)
    {
        var channel = TransformValues.SignedInteger(byte.MaxValue);
        int[] offsets = [.. text.Split(',', 4).Select(part => channel.Read(part, out var read) ? read : int.MaxValue)];
        value = offsets is [var red, var green, var blue] ? new(red, green, blue) : default;
        return offsets.Length == 3 && !offsets.Contains(int.MaxValue);
    }

    private static bool ReadMonochrome(string text, out Monochrome value)
    {
        var parts = text.Split(',');
        var read = ReadOpacityAndColor(parts, out var intensity, out var color) && parts.Length == 2;
        value = new Monochrome(intensity, color);
        return read;
    }

    private static bool ReadDuotone(string text, out Duotone value)
    {
        var parts = text.Split(',');
        var light = default(Color);
        var read = ReadOpacityAndColor(parts, out var intensity, out var dark) && parts.Length == 3
            && ReadColor(parts[2], out light);
        value = new Duotone(intensity, dark, light);
        return read;
    }

    private static bool ReadColorize(string text, out Colorize value)
    {
        var parts = text.Split(',');
        var read = ReadOpacityAndColor(parts, out var opacity, out var color)
            && (parts.Length == 2 || (parts.Length == 3 && parts[2] == "keep-alpha"));
        value = new Colorize(opacity, color, parts.Length == 3);
        return read;
    }

    private static bool ReadGradient(string text, out Gradient value)
    {
        value = default;
        var parts = text.Split(',');
        if (!ReadOpacityAndColor(parts, out var opacity, out var color)) return false;
        if (!FilterValues.ReadFade(parts.AsSpan(2), out var fade)) return false;
        value = new Gradient(opacity, color, fade);
        return true;
    }

    private static bool ReadOpacityAndColor(string[] parts, out decimal share, out Color color)
    {
        (share, color) = (0, default);
        return parts.Length > 1 && Opacity.Read(parts[0], out share) && ReadColor(parts[1], out color);
    }

    private static bool ReadColor(string text, out Color color)
    {
        var read = TransformValues.Background.Read(text, out var found);
        color = found ?? default;
        return read && color.Alpha == byte.MaxValue;
    }
}
