using System.Globalization;

namespace Millrace.Imaging.Formats.Svg;

/// <summary>The exact size of an SVG in CSS pixels, of which there are 96 per inch.</summary>
public readonly record struct SvgSize(double Width, double Height)
{
    // The size that browsers give to an image that declares none.
    private const double DefaultWidth = 300;
    private const double DefaultHeight = 150;

    // Larger drawings are scaled down proportionally, so that calculations with their dimensions cannot overflow.
    private const double SideMax = 1e8;

    // Lengths outside this range are treated as missing, so that no ratio of two lengths overflows.
    private const double LengthMin = 1e-30;
    private const double LengthMax = 1e30;

    private static readonly (string Unit, double Pixels)[] Units =
    [
        ("px", 1), ("pt", 96 / 72.0), ("pc", 16), ("mm", 96 / 25.4), ("cm", 96 / 2.54), ("in", 96), ("q", 96 / 101.6),
        ("rem", 16), ("em", 16), ("ex", 8), ("ch", 8), ("", 1),
    ];

    /// <summary>The width rounded to whole pixels, at least 1.</summary>
    public int PixelWidth => ToPixels(Width);

    /// <summary>The height rounded to whole pixels, at least 1.</summary>
    public int PixelHeight => ToPixels(Height);

    /// <summary>Reads the size from the start of an SVG or SVGZ file.</summary>
    public static SvgSize Read(ReadOnlySpan<byte> bytes) => SvgHeader.ReadSize(bytes);

    /// <summary>
    /// Computes the size from the width and height of the root element, or from its viewBox if they are missing or are
    /// percentages.
    /// </summary>
    /// <param name="attribute">Returns an attribute of the root element, or an empty string if it is missing.</param>
    internal static SvgSize FromRoot(Func<string, string> attribute)
    {
        var (width, height) = (ParseLength(attribute("width")), ParseLength(attribute("height")));
        return ParseViewBox(attribute("viewBox")) is [_, _, var boxWidth, var boxHeight]
            ? FromViewBox(width, height, boxWidth, boxHeight)
            : Create(
                width ?? FindLength(attribute("style"), "width") ?? DefaultWidth,
                height ?? FindLength(attribute("style"), "height") ?? DefaultHeight);
    }

    /// <summary>Returns the x, y, width and height of a viewBox, or null if the viewBox is invalid.</summary>
    internal static double[]? ParseViewBox(string text)
    {
        var parts = text.Split([' ', ',', '\t', '\r', '\n'], 5, StringSplitOptions.RemoveEmptyEntries);
        double[] box = [.. parts.Select(ParseNumber)];
        return box.Length == 4 && double.IsFinite(box[0] + box[1]) && IsLength(box[2]) && IsLength(box[3]) ? box : null;
    }

    private static SvgSize FromViewBox(double? width, double? height, double boxWidth, double boxHeight) => Create(
        width ?? (height * boxWidth / boxHeight) ?? boxWidth, height ?? (width * boxHeight / boxWidth) ?? boxHeight);

    private static SvgSize Create(double width, double height)
    {
        var excess = Math.Max(1, Math.Max(width, height) / SideMax);
        return new(width / excess, height / excess);
    }

    private static int ToPixels(double length) => (int)Math.Max(1, Math.Round(length, MidpointRounding.AwayFromZero));

    private static double? FindLength(string style, string property) => style.Split(';')
        .Select(declaration => declaration.Split(':', StringSplitOptions.TrimEntries))
        .Select(parts => parts.Length == 2 && parts[0] == property ? ParseLength(parts[1]) : null)
        .LastOrDefault(length => length is not null);

    /// <summary>Converts a length to pixels. Returns null if the value is missing, invalid or a percentage.</summary>
    internal static double? ParseLength(string text)
    {
        var trimmed = text.Trim();
        var (unit, pixels) = Units.First(each => trimmed.EndsWith(each.Unit, StringComparison.OrdinalIgnoreCase));
        var length = ParseNumber(trimmed[..^unit.Length]) * pixels;
        return IsLength(length) ? length : null;
    }

    private static bool IsLength(double number) => number is >= LengthMin and <= LengthMax;

    private static double ParseNumber(string text) =>
        double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : double.NaN;
}
