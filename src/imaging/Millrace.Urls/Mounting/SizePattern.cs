using System.Globalization;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Mounting;

/// <summary>An entry in a list of allowed sizes. A dimension is 0 if the URL must not set it.</summary>
internal readonly record struct SizePattern(int Width, int Height)
{
    public const string Syntax = "WIDTH, xHEIGHT, WIDTHxHEIGHT or original, where * matches any value";

    private const string Original = "original";
    private const int Any = -1;

    public bool HasWildcard => Width == Any || Height == Any;

    /// <summary>Returns null if the text is not valid.</summary>
    public static SizePattern? Parse(string? text)
    {
        if (text == Original) return new SizePattern(0, 0);
        var (width, height) = text?.Split('x') switch
        {
            [var only] => (ParseDimension(only), 0),
            ["", var only] => (0, ParseDimension(only)),
            [var first, var second] => (ParseDimension(first), ParseDimension(second)),
            _ => ((int?)null, (int?)null),
        };
        return width is null || height is null ? null : new SizePattern(width.Value, height.Value);
    }

    /// <summary>Returns a size in the syntax of a pattern.</summary>
    public static string Format(RequestedSize size) => size switch
    {
        (0, 0) => Original,
        (_, 0) => size.Width.ToString(CultureInfo.InvariantCulture),
        (0, _) => string.Create(CultureInfo.InvariantCulture, $"x{size.Height}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{size.Width}x{size.Height}"),
    };

    public bool Matches(RequestedSize size) =>
        (Width == Any || Width == size.Width) && (Height == Any || Height == size.Height);

    private static int? ParseDimension(string text) =>
        text == "*" ? Any
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var pixels)
            && pixels is >= 1 and <= Transform.SideMax ? pixels
        : null;
}
