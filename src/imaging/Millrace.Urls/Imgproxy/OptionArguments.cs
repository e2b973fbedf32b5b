using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Imgproxy;

/// <summary>
/// What stands behind an option's name, taken one after another; false: an argument is not allowed. An argument that is
/// empty or absent leaves the value as it was.
/// </summary>
internal ref struct OptionArguments(ReadOnlySpan<char> text)
{
    private ReadOnlySpan<char> _rest = text;

    /// <summary>Whether every argument was taken.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>The next argument; empty at the end.</summary>
    public ReadOnlySpan<char> Take()
    {
        var colon = _rest.IndexOf(':');
        var taken = colon < 0 ? _rest : _rest[..colon];
        _rest = colon < 0 ? [] : _rest[(colon + 1)..];
        IsAtEnd = colon < 0;
        return taken;
    }

    /// <summary>True for 1, t and true, as imgproxy has it; false for everything else.</summary>
    public bool Switch(ref bool value)
    {
        var taken = Take();
        if (!taken.IsEmpty) value = IsTrue(taken);
        return true;
    }

    /// <summary>A whole number.</summary>
    public bool Whole(ref int value, int min, int max)
    {
        var taken = Take();
        if (taken.IsEmpty) return true;
        var read = int.TryParse(taken, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        if (!read || number < min || number > max) return false;
        value = number;
        return true;
    }

    public bool Number(ref double value, double min, double max)
    {
        var taken = Take();
        if (taken.IsEmpty) return true;
        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint
            | NumberStyles.AllowExponent;
        var read = double.TryParse(taken, Style, CultureInfo.InvariantCulture, out var number);
        // Not a number compares as false.
        if (!read || !(number >= min && number <= max)) return false;
        value = number;
        return true;
    }

    /// <summary>Zero for none, or a number within a range, kept to two decimals.</summary>
    public bool Sigma(ref decimal value, double min, double max)
    {
        var number = (double)value;
        if (!Number(ref number, 0, max)) return false;
        value = decimal.Round((decimal)number, 2);
        return value == 0 || value >= (decimal)min;
    }

    /// <summary>A format that Millrace writes.</summary>
    public bool Format(ref ImageFormat? value)
    {
        var taken = Take();
        if (taken.IsEmpty) return true;
        value = ImageFormats.Parse(taken);
        return value is not null;
    }

    /// <summary>A compass point, a focus point or smart.</summary>
    /// <param name="value">What it stands in.</param>
    /// <param name="takesSmart">Whether smart is allowed.</param>
    public bool Gravity(ref Gravity value, bool takesSmart = true)
    {
        var taken = Take();
        if (taken.IsEmpty) return true;
        if (taken is "fp") return Focus(ref value);
        if (GravityNames.Find(taken) is not { } found) return false;
        value = found;
        if (found.Kind == GravityKind.Smart) return takesSmart;
        var (x, y) = (0d, 0d);
        if (!Number(ref x, -Transform.SideMax, Transform.SideMax)) return false;
        if (!Number(ref y, -Transform.SideMax, Transform.SideMax)) return false;
        value = found with { OffsetX = Offset(x), OffsetY = Offset(y) };
        return true;
    }

    /// <summary>A colour: three numbers from 0 to 255, or 3 or 6 hex digits.</summary>
    public bool Color(ref Color? value)
    {
        var taken = Take();
        if (taken.IsEmpty || IsAtEnd) return HexColor(taken, ref value);
        return byte.TryParse(taken, NumberStyles.None, CultureInfo.InvariantCulture, out var red)
            && byte.TryParse(Take(), NumberStyles.None, CultureInfo.InvariantCulture, out var green)
            && byte.TryParse(Take(), NumberStyles.None, CultureInfo.InvariantCulture, out var blue)
            && Set(ref value, new Color(red, green, blue));
    }

    /// <summary>3 or 6 hex digits; nothing for no colour.</summary>
    public static bool HexColor(ReadOnlySpan<char> digits, ref Color? value)
    {
        value = null;
        if (digits.IsEmpty) return true;
        var read = uint.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number);
        if (!read || digits.Length is not (3 or 6)) return false;
        return digits.Length == 6
            ? Set(ref value, new Color((byte)(number >> 16), (byte)(number >> 8), (byte)number))
            : Set(ref value, new Color(Twice(number >> 8), Twice(number >> 4), Twice(number)));
    }

    /// <summary>Whether a text means true.</summary>
    public static bool IsTrue(ReadOnlySpan<char> text) => text is "1" or "t" or "T" or "true" or "TRUE" or "True";

    private static byte Twice(uint digit) => (byte)((digit & 15) * 17);

    private static bool Set(ref Color? value, Color color)
    {
        value = color;
        return true;
    }

    private bool Focus(ref Gravity value)
    {
        var (x, y) = (double.NaN, double.NaN);
        // Both must be there.
        if (!Number(ref x, 0, 1) || !Number(ref y, 0, 1) || !double.IsFinite(x + y)) return false;
        value = new Gravity(GravityKind.Point, Share(x), Share(y), Focus: true);
        return true;
    }

    /// <summary>A distance: from 1 on in pixels, below as a share.</summary>
    public static Extent Offset(double length)
    {
        var isShare = Math.Abs(length) < 1;
        var value = isShare ? Share(length) : (int)Math.Round(length);
        return value == 0 ? default : new Extent(value, isShare);
    }

    private static int Share(double part) =>
        (int)Math.Round(part * Geometry.Whole, MidpointRounding.AwayFromZero);
}
