using System.Globalization;

namespace Millrace.Imaging.Transforms;

/// <summary>Parses and formats the comma-separated values of the blur and sharpening parameters.</summary>
internal static class FilterValues
{
    private const string Always = "always";
    private const string Sigma = "SIGMA is a number from 0.3 to 100 with at most two decimal places";
    private const string FadeAllowed = "DIRECTION is 'down', 'left', 'up', 'right' or an angle (0 to 359 degrees, "
        + "clockwise from 'down'); START and STOP are positions from 0 to 1 (START must be less than STOP)";

    private static readonly (string Name, int Angle)[] Directions =
        [("down", 0), ("left", 90), ("up", 180), ("right", 270)];

    private static readonly ParameterValue<decimal> Sigmas = TransformValues.Hundredths(0.3m, 100);
    private static readonly ParameterValue<decimal> Strength = TransformValues.TenThousandths(0.0001m, 1_000);
    private static readonly ParameterValue<decimal> Position = TransformValues.TenThousandths(0, 1);
    private static readonly ParameterValue<decimal> AreaSize = TransformValues.TenThousandths(0.0001m, 1);
    private static readonly ParameterValue<int> Degrees = TransformValues.Integer(0, 359);

    public static ParameterValue<Unsharp> Unsharp { get; } =
        new($"'WEIGHT,DIVIDER' or 'WEIGHT,DIVIDER,{Always}', where WEIGHT and DIVIDER are each {Strength.Allowed}",
            ReadUnsharp);

    public static ParameterValue<ProgressiveBlur> ProgressiveBlur { get; } =
        new($"SIGMA,DIRECTION,START,STOP, where {Sigma}; {FadeAllowed}", ReadProgressive);

    public static ParameterValue<BlurAreas> BlurAreas { get; } = new(
        $"SIGMA followed by 1 to {Transforms.BlurAreas.AreasMax} groups of LEFT,TOP,WIDTH,HEIGHT, where {Sigma}; the "
        + "other values are fractions (0 to 1) of the source size", ReadAreas);

    /// <summary>The description of the direction, start and stop fields, for error messages.</summary>
    public static string FadesAllowed => FadeAllowed;

    public static string? Format(Unsharp? value) => value is null
        ? null
        : $"{FormatNumber(value.Weight)},{FormatNumber(value.Divider)}{(value.Always ? "," + Always : "")}";

    public static string? Format(ProgressiveBlur? value) =>
        value is null ? null : $"{FormatNumber(value.Sigma)},{Format(value.Fade)}";

    public static string? Format(BlurAreas? value) => value is null
        ? null
        : FormatNumber(value.Sigma) + string.Concat(value.Areas.Select(area =>
            $",{FormatNumber(area.Left)},{FormatNumber(area.Top)},{FormatNumber(area.Width)},"
                + $"{FormatNumber(area.Height)}"));

    public static string Format(Fade fade)
    {
        var name = Array.Find(Directions, direction => direction.Angle == fade.Angle).Name;
        return $"{name ?? fade.Angle.ToString(CultureInfo.InvariantCulture)},{FormatNumber(fade.Start)},"
            + $"{FormatNumber(fade.Stop)}";
    }

    /// <summary>Parses the direction, start and stop fields.</summary>
    public static bool ReadFade(ReadOnlySpan<string> parts, out Fade fade)
    {
        fade = default;
        if (parts.Length != 3 || ParseAngle(parts[0]) is not { } angle) return false;
        if (!Position.Read(parts[1], out var start) || !Position.Read(parts[2], out var stop)) return false;
        fade = new Fade(angle, start, stop);
        return start < stop;
    }

    /// <summary>Parses a direction name or a number of degrees. Returns null if the text is invalid.</summary>
    public static int? ParseAngle(string text)
    {
        foreach (var direction in Directions)
        {
            if (direction.Name == text) return direction.Angle;
        }
        return Degrees.Read(text, out var angle) ? angle : null;
    }

    private static string FormatNumber(decimal value) => TransformSerializer.Factor(value);

    private static bool ReadUnsharp(string text, out Unsharp value)
    {
        value = null!;
        var parts = text.Split(',');
        var isAlways = parts.Length == 3 && parts[2] == Always;
        if (parts.Length != 2 && !isAlways) return false;
        if (!Strength.Read(parts[0], out var weight) || !Strength.Read(parts[1], out var divider)) return false;
        value = new Unsharp(weight, divider, isAlways);
        return true;
    }

    private static bool ReadProgressive(string text, out ProgressiveBlur value)
    {
        value = null!;
        var parts = text.Split(',');
        if (!Sigmas.Read(parts[0], out var sigma) || !ReadFade(parts.AsSpan(1), out var fade)) return false;
        value = new ProgressiveBlur(sigma, fade);
        return true;
    }

    private static bool ReadAreas(string text, out BlurAreas value)
    {
        value = null!;
        var parts = text.Split(',');
        var count = parts.Length / 4;
        if (parts.Length % 4 != 1 || count is 0 or > Transforms.BlurAreas.AreasMax) return false;
        if (!Sigmas.Read(parts[0], out var sigma)) return false;
        var areas = new SourceArea[count];
        for (var at = 0; at < count; at++)
        {
            if (!ReadArea(parts.AsSpan((at * 4) + 1, 4), out areas[at])) return false;
        }
        value = new BlurAreas(sigma, areas);
        return true;
    }

    private static bool ReadArea(ReadOnlySpan<string> parts, out SourceArea area)
    {
        area = default;
        if (!Position.Read(parts[0], out var left) || !Position.Read(parts[1], out var top)) return false;
        if (!AreaSize.Read(parts[2], out var width) || !AreaSize.Read(parts[3], out var height)) return false;
        area = new SourceArea(left, top, width, height);
        return true;
    }
}
