using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.UrlOption;

namespace Millrace.Urls.Imgproxy;

public static partial class UrlOptionCatalogue
{
    private static UrlOption[] CreateWatermarkOptions() =>
    [
        Create("watermark", ["wm"],
            "OPACITY:POSITION:X:Y:SCALE, where OPACITY is from 0 to 1; POSITION is one of ce, no, so, ea, we, noea, "
            + "nowe, soea, sowe, re or ch; X and Y are offsets (in pixels, or a fraction of the image size if less "
            + "than 1); and SCALE is from 0 to 10",
            "Adds a watermark. POSITION defaults to ce (center); re tiles the watermark with gaps of X and Y, and ch "
            + "leaves out every second tile, as on a chessboard. SCALE is "
            + "the watermark size relative to the output; 0 (the default) keeps the original size. The request "
            + "fails if no watermark is configured or named in the URL.",
            ReadWatermark),
        Create(
            "watermark_url", ["wmu"], $"a URL in {Base64}", "URL of an image to use instead of the server's watermark.",
            (ref d, ref a) => ReadBase64Text(ref d.Watermark.Url, ref a), mayBeEmpty: true),
        Create("watermark_text", ["wmt"],
            $"up to {Watermark.TextLengthMax} characters in {Base64}, without control characters and with only the "
            + $"Pango markup tags {WatermarkMarkup.Allowed}",
            "Text to use as the watermark.",
            (ref d, ref a) => ReadBase64Text(ref d.Watermark.Text, ref a)
                && (d.Watermark.Text is null || WatermarkValues.IsDrawable(d.Watermark.Text)),
            "The font is sans-serif, regular or bold, and only some markup is supported.",
            mayBeEmpty: true),
        Create("watermark_size", ["wms"], "WIDTH:HEIGHT, each an integer from 0 to 65535",
            "Scales the watermark to fit within this size in pixels. Applies only if SCALE is 0. A dimension of 0 is "
            + "calculated from the aspect ratio.",
            (ref d, ref a) => a.ReadLength(ref d.Watermark.Width)
                && a.ReadLength(ref d.Watermark.Height)),
        Create("watermark_rotate", ["wmr", "wm_rot"], "an integer angle in degrees",
            "Rotates the watermark clockwise. Default: 0.",
            (ref d, ref a) => a.ReadInteger(ref d.Watermark.Rotate, -36_000, 36_000)),
        Create("watermark_shadow", ["wmsh"], "a number from 0 to 100",
            "Adds a black shadow behind the watermark, blurred with this sigma in pixels. Default: 0 (no shadow).",
            (ref d, ref a) => a.ReadSigma(ref d.Watermark.Shadow, 100)),
        Create(Caption.Name, ["cap"], Caption.Arguments,
            "Draws a text in addition to the watermark. The text wraps within WIDTH, and is reduced if it is still "
            + "larger than the image. Its lengths are not multiplied by dpr. Defaults: 0.9, 48, 000 and ce.",
            Caption.Read, mayBeEmpty: true),
    ];

    private static bool ReadWatermark(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var (position, x, y) = (Gravity.Center, 0d, 0d);
        if (!arguments.ReadNumber(ref draft.Watermark.Opacity, 0, 1)) return false;
        draft.Watermark.Preset = null;
        var name = arguments.ReadNext();
        draft.Watermark.IsTiled = name is "re" or "ch";
        draft.Watermark.IsChessboard = name is "ch";
        if (!draft.Watermark.IsTiled && !name.IsEmpty)
        {
            if (GravityNames.Find(name) is not { Kind: GravityKind.Point } named) return false;
            position = named;
        }
        if (!arguments.ReadNumber(ref x, -Transform.SideMax, Transform.SideMax)) return false;
        if (!arguments.ReadNumber(ref y, -Transform.SideMax, Transform.SideMax)) return false;
        draft.Watermark.Position = position with
        {
            OffsetX = OptionArguments.ToOffset(x),
            OffsetY = OptionArguments.ToOffset(y),
        };
        draft.Watermark.Scale = 0;
        return arguments.ReadNumber(ref draft.Watermark.Scale, 0, 10);
    }

    private static bool ReadBase64Text(ref string? value, ref OptionArguments arguments)
    {
        var text = arguments.ReadNext();
        value = text.IsEmpty ? null : SourceDecoder.FromBase64(text);
        return text.IsEmpty || value is not null;
    }
}
