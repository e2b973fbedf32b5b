using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>Parses the filter <c>watermark(SOURCE,X,Y,TRANSPARENCY[,WIDTH_PERCENT[,HEIGHT_PERCENT]])</c>.</summary>
internal static class ThumborWatermark
{
    private const string Repeat = "repeat";

    /// <summary>Returns false if the arguments are invalid, or if the URL already has a watermark.</summary>
    public static bool Read(string[] arguments, ThumborDraft draft)
    {
        if (draft.WatermarkSource is not null || arguments is not [var source, var x, var y, var alpha, .. var ratios])
            return false;
        if ((ParsePosition(x, y), UrlNumbers.ParseDecimal(alpha, 0, 100), ParseSize(ratios))
            is not ({ } position, { } transparency, { } size))
        {
            return false;
        }
        var opacity = decimal.Round(100 - transparency, 2);
        if (opacity == 0) return true;
        // A single row or column of tiles is not supported, so the watermark covers the whole image.
        var isTiled = x == Repeat || y == Repeat;
        draft.WatermarkSource = source;
        draft.Transform = draft.Transform with
        {
            Watermark = new(Watermark.Upload)
            {
                OpacityPercent = opacity,
                Gravity = isTiled ? Gravity.Center : position,
                Tiles = isTiled ? default(WatermarkGaps) : null,
                Size = size,
            },
        };
        return !isTiled || x == y;
    }

    private static Gravity? ParsePosition(string x, string y) =>
        (ParseAxis(x), ParseAxis(y)) is ({ } across, { } down)
            ? new(GravityKind.Point, across.Anchor, down.Anchor) { OffsetX = across.Offset, OffsetY = down.Offset }
            : null;

    // A negative number, including -0, is a distance from the right or bottom edge. imagor also has names.
    private static (int Anchor, Extent Offset)? ParseAxis(string text) => text switch
    {
        "left" or "top" or Repeat => (0, default),
        "center" => (Geometry.FullScale / 2, default),
        "right" or "bottom" => (Geometry.FullScale, default),
        ['-', .. var distance] => ParseOffset(distance) is { } offset ? (Geometry.FullScale, offset) : null,
        _ => ParseOffset(text) is { } offset ? (0, offset) : null,
    };

    private static Extent? ParseOffset(string text) => text.EndsWith('p')
        ? ParsePercent(text[..^1], 100)
        : UrlNumbers.ParseInteger(text, 0, Transform.SideMax) is { } pixels ? new Extent(pixels) : null;

    private static WatermarkSize? ParseSize(string[] ratios) =>
        ratios.Length <= 2 && (ParseRatio(ratios, 0), ParseRatio(ratios, 1)) is ({ } width, { } height)
            ? new WatermarkSize(width, height)
            : null;

    private static Extent? ParseRatio(string[] ratios, int index) =>
        index >= ratios.Length || ratios[index] == "none" ? default(Extent) : ParsePercent(ratios[index], 1_000);

    private static Extent? ParsePercent(string text, int max) =>
        UrlNumbers.ParseDecimal(text, 0, max) * 100 is { } share ? new Extent((int)share, IsShare: share >= 1) : null;
}
