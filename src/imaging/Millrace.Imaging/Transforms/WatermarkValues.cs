using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Millrace.Imaging.Transforms;

/// <summary>Parses and formats the watermark source, size, gap and wrap values.</summary>
internal static class WatermarkValues
{
    private const string Own = "own";
    private const string Chessboard = ",chessboard";
    private const int FractionMax = 10 * Geometry.FullScale;

    public static ParameterValue<string> Source { get; } = new(
        $"upload, sha256:HASH (64 hex digits) or text:TEXT, where TEXT has up to {Watermark.TextLengthMax} characters "
        + $"and can contain the Pango markup tags {WatermarkMarkup.Allowed}", ReadSource);

    public static ParameterValue<WatermarkSize> Size { get; } = new(
        $"{Own} (the original size) or W,H, each in pixels (1 to 65535) or as a percentage of the output size (0.01% "
        + "to 1000%); one of W and H can be 0 to leave that dimension unconstrained",
        ReadSize);

    public static ParameterValue<WatermarkGaps> Gaps { get; } = new(
        "X,Y, where each value is a number of pixels (0 to 65535) or a percentage of the output size (0.01% to "
        + $"1000%), optionally followed by '{Chessboard}' to leave out every second tile", ReadGaps);

    public static ParameterValue<Extent> Wrap { get; } = new(
        "a number of pixels (1 to 65535), a percentage of the output width (0.01% to 1000%), or 0", Read);

    public static string? Format(Extent? wrap) =>
        wrap is { Value: not 0 } width ? TransformSerializer.Length(width) : null;

    public static string? Format(WatermarkSize? size) => size switch
    {
        null => null,
        { Width.Value: 0, Height.Value: 0 } => Own,
        { } s => $"{TransformSerializer.Length(s.Width)},{TransformSerializer.Length(s.Height)}",
    };

    public static string? Format(WatermarkGaps? gaps) => gaps is { } g
        ? $"{TransformSerializer.Length(g.X)},{TransformSerializer.Length(g.Y)}{(g.IsChessboard ? Chessboard : "")}"
        : null;

    /// <summary>
    /// Returns whether watermark text is valid: within the length limit, well-formed Unicode, without control
    /// characters other than line feeds, and with only allowed markup.
    /// </summary>
    public static bool IsDrawable(string text) =>
        text.Length is > 0 and <= Watermark.TextLengthMax
        && !text.Any(letter => char.IsControl(letter) && letter != '\n')
        && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text
        && WatermarkMarkup.IsAllowed(text);

    private static bool ReadSource(string text, [MaybeNullWhen(false)] out string value)
    {
        value = text;
        if (text == Watermark.Upload) return true;
        if (text.StartsWith(Watermark.Text, StringComparison.Ordinal))
            return IsDrawable(text[Watermark.Text.Length..]);
        if (!text.StartsWith(Watermark.Sha256, StringComparison.Ordinal)) return false;
        var digits = text[Watermark.Sha256.Length..];
        if (digits.Length != 64 || !digits.All(char.IsAsciiHexDigit)) return false;
        value = text.ToLowerInvariant();
        return true;
    }

    private static bool ReadSize(string text, out WatermarkSize value)
    {
        value = default;
        if (text == Own) return true;
        var read = ReadPair(text, out var width, out var height);
        value = new WatermarkSize(width, height);
        return read && (width.Value > 0 || height.Value > 0);
    }

    private static bool ReadGaps(string text, out WatermarkGaps value)
    {
        var isChessboard = text.EndsWith(Chessboard, StringComparison.Ordinal);
        var read = ReadPair(isChessboard ? text[..^Chessboard.Length] : text, out var x, out var y);
        value = new WatermarkGaps(x, y, isChessboard);
        return read;
    }

    private static bool ReadPair(string text, out Extent first, out Extent second)
    {
        (first, second) = (default, default);
        var parts = text.Split(',');
        return parts.Length == 2 && Read(parts[0], out first) && Read(parts[1], out second);
    }

    // Normalize 0% to 0 pixels, so that both have the same canonical text.
    private static bool Read(string text, out Extent value)
    {
        var read = TransformValues.TryExtent(text, 0, FractionMax, out value);
        if (value.Value == 0) value = default;
        return read;
    }
}
