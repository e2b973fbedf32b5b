using System.Security;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;

namespace Millrace.Urls.Thumbor;

/// <summary>The filters that add a watermark. They return false if they are invalid or exceed the limit.</summary>
internal static class ThumborWatermark
{
    private const string Repeat = "repeat";

    /// <summary>Reads <c>watermark(SOURCE[,X,Y[,TRANSPARENCY[,WIDTH_PERCENT[,HEIGHT_PERCENT]]]])</c>.</summary>
    public static bool Read(string[] arguments, ThumborDraft draft) =>
        arguments.Length > 0 && ParseSize(arguments[Math.Min(4, arguments.Length)..]) is { } size
        && Add(new(Watermark.Upload) { Size = size }, arguments, transparencyAt: 3, draft);

    /// <summary>Reads imagor's <c>label(TEXT[,X,Y[,HEIGHT[,COLOR[,TRANSPARENCY[,FONT]]]]])</c>.</summary>
    public static bool ReadLabel(string[] arguments, ThumborDraft draft)
    {
        var written = Get(arguments, 0, "");
        var text = written.StartsWith("b64:", StringComparison.Ordinal)
            ? SourceDecoder.FromBase64(written.AsSpan(4))
            : PercentEncoding.Decode(written.Replace('+', ' '));
        if (string.IsNullOrWhiteSpace(text)
            || UrlNumbers.ParseInteger(Get(arguments, 3, "20"), 1, Transform.SideMax) is not { } height
            || CssColor.Parse(Get(arguments, 4, "black")) is not { } color)
        {
            return false;
        }

        var markup = $"<span color='#{TransformSerializer.Color(color)}'>{SecurityElement.Escape(text)}</span>";
        var label = new Watermark(Watermark.Text + markup) { Size = new(default, new(height)) };
        if (arguments.Length > 6) draft.Ignored.Add("the font of a label");
        return WatermarkValues.IsDrawable(markup) && Add(label, arguments, transparencyAt: 5, draft);
    }

    private static bool Add(Watermark mark, string[] arguments, int transparencyAt, ThumborDraft draft)
    {
        var (x, y) = (Get(arguments, 1, "0"), Get(arguments, 2, "0"));
        List<Watermark> marks = [.. draft.Transform.GetWatermarks()];
        if (marks.Count == Watermark.CountMax || ParsePosition(x, y) is not { } position
            || UrlNumbers.ParseDecimal(Get(arguments, transparencyAt, "0"), 0, 100) is not { } transparency)
        {
            return false;
        }

        var opacity = decimal.Round(100 - transparency, 2);
        if (opacity == 0) return true;
        if (!mark.IsText) draft.WatermarkSources.Add(arguments[0]);
        var repeat = (x == Repeat ? Axes.Horizontal : 0) | (y == Repeat ? Axes.Vertical : 0);
        draft.Transform = draft.Transform.WithWatermarks(
            [.. marks, mark with { OpacityPercent = opacity, Gravity = position, Repeat = repeat }]);
        return true;
    }

    private static string Get(string[] arguments, int index, string fallback) =>
        index < arguments.Length ? arguments[index] : fallback;

    private static Gravity? ParsePosition(string x, string y) =>
        (ParseAxis(x), ParseAxis(y)) is ({ } across, { } down)
            ? new(GravityKind.Point, across.Anchor, down.Anchor) { OffsetX = across.Offset, OffsetY = down.Offset }
            : null;

    // A negative number, including -0, is a distance from the right or bottom edge. imagor also has names,
    // and right-20 moves the watermark beyond that edge.
    private static (int Anchor, Extent Offset)? ParseAxis(string text) => text switch
    {
        "left" or "top" or Repeat => (0, default),
        "center" => (Geometry.FullScale / 2, default),
        "right" or "bottom" => (Geometry.FullScale, default),
        _ when text.Split('-')
            is [("left" or "l" or "top" or "t" or "right" or "r" or "bottom" or "b") and var edge, var beyond] =>
            ParseOffset(beyond) is { } outward
                ? (edge[0] is 'l' or 't' ? 0 : Geometry.FullScale, outward with { Value = -outward.Value })
                : null,
        ['-', .. var distance] => ParseOffset(distance) is { } offset ? (Geometry.FullScale, offset) : null,
        _ => ParseOffset(text) is { } offset ? (0, offset) : null,
    };

    private static Extent? ParseOffset(string text) => text.EndsWith('p')
        ? ParsePercent(text[..^1], 100)
        : UrlNumbers.ParseInteger(text, 0, Transform.SideMax) is { } pixels ? new Extent(pixels)
        : UrlNumbers.ParseDecimal(text, 0, 1) is { } fraction ? ToShare(fraction * 100)
        : null;

    private static WatermarkSize? ParseSize(string[] ratios) =>
        ratios.Length <= 2 && (ParseRatio(ratios, 0), ParseRatio(ratios, 1)) is ({ } width, { } height)
            ? new WatermarkSize(width, height)
            : null;

    private static Extent? ParseRatio(string[] ratios, int index) =>
        index >= ratios.Length || ratios[index] == "none" ? default(Extent) : ParsePercent(ratios[index], 1_000);

    private static Extent? ParsePercent(string text, int max) =>
        UrlNumbers.ParseDecimal(text, 0, max) is { } percent ? ToShare(percent) : null;

    private static Extent ToShare(decimal percent) => new((int)(percent * 100), IsShare: percent >= 0.01m);
}
