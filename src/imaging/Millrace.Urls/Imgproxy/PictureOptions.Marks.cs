using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

public static partial class PictureOptions
{
    private static PictureOption[] Marks() =>
    [
        Of("watermark", ["wm"], "OPACITY:POSITION:X:Y:SCALE, from 0 to 1, ce, no, so, ea, we, noea, nowe, soea, sowe "
            + "or re, two offsets, from 1 on in pixels, below 1 as a share, and a number from 0 to 10",
            "Lays the server's watermark over the picture, once or, with re, in tiles with gaps X and Y; SCALE is a "
            + "share of the picture's sides, 0 its own size.",
            Mark, "Refused where no watermark is set."),
        Of("watermark_url", ["wmu"], $"a URL in {Base64}", "The picture that is the watermark.",
            (ref d, ref a) => MarkText(ref d.Mark.Url, ref a), mayBeEmpty: true),
        Of("watermark_text", ["wmt"], $"up to {Watermark.TextLengthMax} characters in {Base64}",
            "The text that is the watermark, in Pango's markup.",
            (ref d, ref a) => MarkText(ref d.Mark.Text, ref a)
                && (d.Mark.Text is null || WatermarkValues.IsDrawable(d.Mark.Text)),
            $"The font is sans, plain or bold; of the markup there are {WatermarkMarkup.Allowed}.", mayBeEmpty: true),
        Of("watermark_size", ["wms"], "WIDTH:HEIGHT in pixels from 0 to 65535", "The box that the watermark fits in, "
            + "where SCALE is 0; 0 follows the other side.",
            (ref d, ref a) => a.Whole(ref d.Mark.Width, 0, Transform.SideMax)
                && a.Whole(ref d.Mark.Height, 0, Transform.SideMax)),
        Of("watermark_rotate", ["wmr", "wm_rot"], "whole degrees", "Turns the watermark clockwise.",
            (ref d, ref a) => a.Whole(ref d.Mark.Rotate, -36_000, 36_000)),
        Of("watermark_shadow", ["wmsh"], "0 or a number from 0.3 to 100", "A black shadow behind the watermark, sigma "
            + "in pixels.", (ref d, ref a) => a.Sigma(ref d.Mark.Shadow, 0.3, 100)),
    ];

    private static bool Mark(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (position, x, y) = (Gravity.Center, 0d, 0d);
        if (!arguments.Number(ref draft.Mark.Opacity, 0, 1)) return false;
        var name = arguments.Take();
        draft.Mark.IsTiled = name is "re";
        if (!draft.Mark.IsTiled && !name.IsEmpty)
        {
            if (GravityNames.Find(name) is not { Kind: GravityKind.Point } named) return false;
            position = named;
        }
        if (!arguments.Number(ref x, -Transform.SideMax, Transform.SideMax)) return false;
        if (!arguments.Number(ref y, -Transform.SideMax, Transform.SideMax)) return false;
        draft.Mark.Position = position with
        {
            OffsetX = OptionArguments.Offset(x),
            OffsetY = OptionArguments.Offset(y),
        };
        draft.Mark.Scale = 0;
        return arguments.Number(ref draft.Mark.Scale, 0, 10);
    }

    private static bool MarkText(ref string? value, ref OptionArguments arguments)
    {
        var text = arguments.Take();
        value = text.IsEmpty ? null : SourceText.FromBase64(text);
        return text.IsEmpty || value is not null;
    }
}
