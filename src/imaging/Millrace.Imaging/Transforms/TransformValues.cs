using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Millrace.Imaging.Transforms;

/// <summary>The parsers and descriptions for the value types of transform parameters.</summary>
internal static class TransformValues
{
    /// <summary>The maximum padding or margin, in pixels.</summary>
    public const int BorderMax = 10_000;

    /// <summary>The maximum sigma of the <c>blur</c> parameter.</summary>
    public const int BlurMax = 1_000;

    /// <summary>The maximum value of the <c>density</c> parameter.</summary>
    public const int DensityMax = 100;

    /// <summary>The maximum value of the <c>frames</c> parameter.</summary>
    public const int FramesMax = 100_000;

    /// <summary>The largest integer that a parameter accepts.</summary>
    public const int IntegerMax = 999_999_999;

    private const string ExtentAllowed = "a number of pixels (1 to 65535) or a percentage of the image size (0.01% to "
        + "100%)";
    private const string Offsets = "a position name followed by offsets in pixels or percent (NAME,X,Y)";
    private const int DigitsMax = 9;

    public static ParameterValue<bool> Flag { get; } =
        new ParameterChoice<bool>(("true", true), ("false", false), ("1", true), ("0", false)).Value;

    public static ParameterValue<Gravity> Point { get; } =
        new($"{string.Join(", ", Compass.Names)} or a focus point X%,Y%", ReadPoint);

    public static ParameterValue<Gravity> Gravity { get; } =
        new($"{string.Join(", ", Compass.Names)}, {Offsets}, smart, face or a focus point X%,Y%", ReadGravity);

    public static ParameterValue<Gravity> Position { get; } =
        new($"{string.Join(", ", Compass.Names)}, {Offsets}, or a focus point X%,Y%", ReadPosition);

    public static ParameterValue<Zoom?> Zoom { get; } =
        new("a number from 0.01 to 100 with at most four decimal places, or two such numbers as X,Y", ReadZoom);

    public static ParameterValue<Crop> Crop { get; } =
        new($"W,H or X,Y,W,H, where each value is {ExtentAllowed}; X and Y can be 0 and must be below 100%",
            ReadCrop);

    public static ParameterValue<Padding> Padding { get; } = new(
        "one integer for all sides, two (VERTICAL,HORIZONTAL) or four (TOP,RIGHT,BOTTOM,LEFT), each from 0 to "
        + $"{BorderMax}",
        ReadPadding);

    public static ParameterValue<Color?> Background { get; } =
        new("transparent or a hex color (rgb, rgba, rrggbb or rrggbbaa, with an optional #)", ReadColor);

    public static ParameterValue<Color> TrimColor { get; } =
        new("transparent or a hex color (rgb or rrggbb, with an optional #)", ReadTrimColor);

    public static ParameterValue<CropRatio> CropRatio { get; } =
        new("RATIO or RATIO,grow, where RATIO is a number from 0.01 to 100 with at most four decimal places",
            ReadCropRatio);

    public static ParameterValue<int?> Trim { get; } =
        new("an integer from 0 to 255, true (threshold 10) or false (disabled)", ReadTrim);

    public static ParameterValue<int> Pixelate { get; } = new("0 (disabled) or an integer from 2 to 1000",
        (string text, out int value) => TryParseInteger(text, 0, 1000, out value) && value != 1);

    public static ParameterValue<decimal> Angle { get; } = new(
        "a number from -360 to 360 with at most two decimal places", (string text, out decimal value) =>
        {
            var read = TryDecimal(text.StartsWith('-') ? text[1..] : text, out value) && value <= 360;
            if (text.StartsWith('-')) value = -value;
            return read;
        })
    {
        Range = new(-360, 360, IsWhole: false),
    };

    public static ParameterValue<int> SignedInteger(int max) => new($"an integer from -{max} to {max}",
        (string text, out int value) =>
        {
            var isNegative = text.StartsWith('-');
            var read = TryParseInteger(isNegative ? text[1..] : text, 0, max, out value);
            if (isNegative) value = -value;
            return read;
        })
    {
        Range = new(-max, max, IsWhole: true),
    };

    public static ParameterValue<int> Integer(int min, int max) => new($"an integer from {min} to {max}",
        (string text, out int value) => TryParseInteger(text, min, max, out value))
    {
        Range = new(min, max, IsWhole: true),
    };

    public static ParameterValue<decimal> Hundredths(decimal min, decimal max) =>
        new(string.Create(CultureInfo.InvariantCulture,
            $"a number from {min} to {max} with at most two decimal places"),
            (string text, out decimal value) => TryDecimal(text, out value) && value >= min && value <= max)
        {
            Range = new(min, max, IsWhole: false),
        };

    public static ParameterValue<decimal> TenThousandths(decimal min, decimal max) =>
        new(string.Create(CultureInfo.InvariantCulture,
            $"a number from {min} to {max} with at most four decimal places"),
            (string text, out decimal value) => TryTenThousandths(text, out value) && value >= min && value <= max)
        {
            Range = new(min, max, IsWhole: false),
        };

    /// <summary>Creates a value type that accepts 0 (disabled) or a number within a range.</summary>
    public static ParameterValue<decimal> Sigma(decimal min, decimal max)
    {
        var number = Hundredths(min, max);
        return new($"0 (disabled) or {number.Allowed}",
            (string text, out decimal value) =>
                number.Read(text, out value) || (TryDecimal(text, out value) && value == 0));
    }

    private static bool ReadGravity(string text, out Gravity value)
    {
        value = text == "face" ? Transforms.Gravity.Face : Transforms.Gravity.Smart;
        return text is "smart" or "face" || ReadPosition(text, out value);
    }

    private static bool ReadPosition(string text, out Gravity value)
    {
        var parts = text.Split(',');
        if (parts.Length != 3 || Compass.Find(parts[0]) is not { } named) return ReadPoint(text, out value);
        value = named;
        if (!TryOffset(parts[1], out var x) || !TryOffset(parts[2], out var y)) return false;
        value = named with { OffsetX = x, OffsetY = y };
        return true;
    }

    private static bool ReadZoom(string text, out Zoom? value)
    {
        value = null;
        var parts = text.Split(',');
        if (parts.Length > 2 || !TryZoom(parts[0], out var x) || !TryZoom(parts[^1], out var y)) return false;
        value = x == 1 && y == 1 ? null : new Zoom(x, y);
        return true;
    }

    private static bool TryZoom(string text, out decimal value) =>
        TryTenThousandths(text, out value) && value is >= 0.01m and <= 100;

    private static bool ReadPoint(string text, out Gravity value)
    {
        if (Compass.Find(text) is { } named)
        {
            value = named;
            return true;
        }
        value = Transforms.Gravity.Center;
        var parts = text.Split(',');
        if (parts.Length != 2 || !TryParsePercentage(parts[0], out var x) || !TryParsePercentage(parts[1], out var y))
            return false;
        value = new Gravity(GravityKind.Point, x, y, Focus: true);
        return true;
    }

    private static bool ReadCrop(string text, [MaybeNullWhen(false)] out Crop value)
    {
        value = null;
        var parts = text.Split(',');
        if (parts.Length is not (2 or 4)) return false;
        if (!TryExtent(parts[^2], 1, Geometry.FullScale, out var width)) return false;
        if (!TryExtent(parts[^1], 1, Geometry.FullScale, out var height)) return false;
        value = new Crop(null, null, width, height);
        if (parts.Length == 2) return true;
        if (!TryExtent(parts[0], 0, Geometry.FullScale - 1, out var x)) return false;
        if (!TryExtent(parts[1], 0, Geometry.FullScale - 1, out var y)) return false;
        value = value with { X = x, Y = y };
        return true;
    }

    private static bool ReadPadding(string text, out Padding value)
    {
        value = default;
        var parts = text.Split(',');
        if (parts.Length is not (1 or 2 or 4)) return false;
        var sides = new int[4];
        for (var i = 0; i < sides.Length; i++)
        {
            if (!TryParseInteger(parts[i % parts.Length], 0, BorderMax, out sides[i])) return false;
        }
        value = new Padding(sides[0], sides[1], sides[2], sides[3]);
        return true;
    }

    private static bool ReadColor(string text, out Color? value)
    {
        value = null;
        if (text == "transparent") return true;
        var digits = text.StartsWith('#') ? text[1..] : text;
        if (!digits.All(char.IsAsciiHexDigit)) return false;
        if (digits.Length is 3 or 4) digits = string.Concat(digits.Select(d => new string(d, 2)));
        if (digits.Length is not (6 or 8)) return false;
        var bytes = Convert.FromHexString(digits);
        value = new Color(bytes[0], bytes[1], bytes[2], bytes.Length == 4 ? bytes[3] : byte.MaxValue);
        return true;
    }

    private static bool ReadTrimColor(string text, out Color value)
    {
        var read = ReadColor(text, out var color);
        // "transparent" is stored as the default color, whose alpha is 0.
        value = color ?? default;
        return read && value.Alpha is 0 or byte.MaxValue && (value.Alpha > 0 || text == "transparent");
    }

    private static bool ReadCropRatio(string text, out CropRatio value)
    {
        const string Grow = ",grow";
        var grows = text.EndsWith(Grow, StringComparison.Ordinal);
        var read = TryZoom(grows ? text[..^Grow.Length] : text, out var ratio);
        value = new CropRatio(ratio, grows);
        return read;
    }

    private static bool ReadTrim(string text, out int? value)
    {
        value = text == "true" ? 10 : null;
        if (text is "true" or "false") return true;
        var read = TryParseInteger(text, 0, 255, out var threshold);
        value = read ? threshold : null;
        return read;
    }

    /// <summary>Parses a length in pixels or as a percentage.</summary>
    public static bool TryExtent(string text, int min, int shareMax, out Extent value)
    {
        var isShare = text.EndsWith('%');
        var read = isShare
            ? TryParsePercentage(text, out var length, shareMax)
            : TryParseInteger(text, min, Transform.SideMax, out length);
        value = new Extent(length, isShare);
        return read && length >= min;
    }

    private static bool TryOffset(string text, out Extent value)
    {
        var isNegative = text.StartsWith('-');
        var read = TryExtent(isNegative ? text[1..] : text, 0, Geometry.FullScale, out value);
        value = value.Value == 0 ? default : value with { Value = isNegative ? -value.Value : value.Value };
        return read;
    }

    // Returns the percentage in ten-thousandths, so 12.5% becomes 1250.
    private static bool TryParsePercentage(string text, out int value, int max = Geometry.FullScale)
    {
        value = 0;
        return text.EndsWith('%') && TryHundredths(text[..^1], out value) && value <= max;
    }

    private static bool TryDecimal(string text, out decimal value)
    {
        var read = TryHundredths(text, out var hundredths);
        value = hundredths / 100m;
        return read;
    }

    private static bool TryTenThousandths(string text, out decimal value)
    {
        value = 0;
        if (text.Length is 0 or > DigitsMax || !text.All(each => char.IsAsciiDigit(each) || each == '.')) return false;
        return decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value)
            && decimal.Round(value, 4) == value;
    }

    private static bool TryHundredths(string text, out int value)
    {
        var point = text.IndexOf('.', StringComparison.Ordinal);
        var whole = point < 0 ? text : text[..point];
        var decimals = point < 0 ? "0" : text[(point + 1)..];
        var read = TryParseInteger(whole, 0, 100_000, out value);
        if (!read || decimals.Length > 2 || !TryParseInteger(decimals, 0, 99, out var fraction)) return false;
        value = (value * 100) + (decimals.Length == 1 ? fraction * 10 : fraction);
        return true;
    }

    // Check for digits first, because int.TryParse also accepts trailing null characters.
    private static bool TryParseInteger(string text, int min, int max, out int value)
    {
        value = 0;
        if (text.Length is 0 or > DigitsMax || !text.All(char.IsAsciiDigit)) return false;
        value = int.Parse(text, NumberStyles.None, CultureInfo.InvariantCulture);
        return value >= min && value <= max;
    }
}
