using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

public static partial class PictureOptions
{
    private const string Pixels = "a whole number of pixels from 0 to 65535";
    private static readonly Color Magenta = new(255, 0, 255);

    private const string Switch = "1, t or true; everything else is false";
    private const string Point = "no, so, ea, we, noea, nowe, soea, sowe or ce, each with offsets :X:Y, from 1 on in "
        + "pixels, below 1 as a share; or fp:X:Y with shares from 0 to 1";

    private static PictureOption[] Size() =>
    [
        Of("resize", ["rs"], "TYPE:WIDTH:HEIGHT:ENLARGE:EXTEND:GRAVITY as in resizing_type and size",
            "Type and size in one.",
            (ref d, ref a) => Resizing(ref d, ref a) && BoxSize(ref d, ref a), mayBeEmpty: true),
        Of("size", ["s"], "WIDTH:HEIGHT:ENLARGE:EXTEND:GRAVITY as in the options of these names",
            "All of the size in one.", BoxSize, mayBeEmpty: true),
        Of("resizing_type", ["rt"], "fit, fill, fill-down, force or auto", "How the picture meets the size: within it, "
            + "covering it and cropped, the same with the size's ratio where the picture is smaller, stretched, or "
            + "fill where both are wide or both are tall and else fit.", Resizing),
        Of("resizing_algorithm", ["ra"], "nearest, linear, cubic, lanczos2 or lanczos3",
            "How pixels are mixed where the picture is scaled.", Algorithm),
        Of("width", ["w"], Pixels, "Width of the result; 0 follows the height.",
            (ref d, ref a) => a.Whole(ref d.Width, 0, Transform.SideMax)),
        Of("height", ["h"], Pixels, "Height of the result; 0 follows the width.",
            (ref d, ref a) => a.Whole(ref d.Height, 0, Transform.SideMax)),
        Of("min-width", ["mw"], Pixels, "Least width; what is then larger than the size is cropped.",
            (ref d, ref a) => a.Whole(ref d.MinWidth, 0, Transform.SideMax)),
        Of("min-height", ["mh"], Pixels, "Least height, as min-width.",
            (ref d, ref a) => a.Whole(ref d.MinHeight, 0, Transform.SideMax)),
        Of("max_result_dimension", ["mrd"], Pixels, "Longest side of the result; all is scaled down together to it.",
            (ref d, ref a) => a.Whole(ref d.SideLimit, 0, Transform.SideMax),
            "Always allowed; the limits of the server hold beside it."),
        Of("zoom", ["z"], "one number from 0.01 to 100, or X:Y", "Multiplies the sides after fitting.", Zoom,
            "Four decimals count."),
        Of("dpr", [], "a number above 0 and up to 8", "Multiplies size, padding and offsets.",
            (ref d, ref a) => a.Number(ref d.Dpr, 0.01, 8), "Not above 8."),
        Of("enlarge", ["el"], Switch, "Whether a smaller picture is scaled up.",
            (ref d, ref a) => a.Switch(ref d.Enlarge)),
        Of("extend", ["ex"], $"1 or 0, and where the picture stands: {Point}",
            "Whether a result smaller than the size is extended to it.", Extend),
        Of("extend_aspect_ratio", ["extend_ar", "exar"], "as extend", "Whether the result is extended to the ratio of "
            + "the size.", (ref d, ref a) => a.Switch(ref d.ExtendRatio)
                && a.Gravity(ref d.ExtendRatioGravity, takesSmart: false)),
    ];

    private static PictureOption[] Shape() =>
    [
        Of("page", ["pg"], "a whole number from 0 to 99999", "Page of a PDF or TIFF, or frame of an animation whose "
            + "result does not move, counted from 0.", (ref d, ref a) => a.Whole(ref d.Page, 0, 99_999),
            "Of an animated PNG always the first frame."),
        Of("pages", ["pgs"], "a whole number from 1 to 100", "How many of them are used, one below the other.",
            (ref d, ref a) => a.Whole(ref d.Pages, 1, 100), "One of a PDF."),
        Of("enforce_thumbnail", ["eth"], Switch, "Whether the thumbnail is taken that an AVIF holds.",
            (ref d, ref a) => a.Switch(ref d.Thumbnail), "Not that of a HEIC."),
        Of("gravity", ["g"], $"sm, {Point}", "Which part of the picture stays where it is cropped.",
            (ref d, ref a) => a.Gravity(ref d.Gravity)),
        Of("crop", ["c"], "WIDTH:HEIGHT:GRAVITY, from 1 on in pixels, below 1 as a share, 0 for the whole side",
            "The part of the source that is used.", Crop),
        Of("crop_aspect_ratio", ["crop_ar", "car"],
            "RATIO:ENLARGE, a number from 0.01 to 100 or 0 for none, and 1 or 0",
            "Width divided by height of what crop keeps: it is cut to it, or enlarged as far as the source allows.",
            CropRatio),
        Of("trim", ["t"], "THRESHOLD:COLOR:EQUAL_HOR:EQUAL_VER, a whole number from 1 to 255, 3 or 6 hex digits, "
            + "1 or 0, 1 or 0", "Cuts off a border of this colour, else of that of the top left pixel, and of colours "
            + "as near to it as the threshold; equal sides lose only what both can. Not for animations.",
            Trim, "ff00ff stands for transparent pixels alone."),
        Of("padding", ["pd"], "TOP:RIGHT:BOTTOM:LEFT, each from 0 to 10000", "A border around the result.",
            PaddingSides),
        Of("auto_rotate", ["ar"], Switch, "Whether the picture is turned upright.",
            (ref d, ref a) => a.Switch(ref d.AutoRotate)),
        Of("rotate", ["rot"], "a multiple of 90", "Degrees to turn clockwise.",
            (ref d, ref a) => a.Whole(ref d.Rotate, -36_000, 36_000) && d.Rotate % 90 == 0),
        Of("flip", ["fl"], "HORIZONTAL:VERTICAL, each 1 or 0", "Mirrors the picture.",
            (ref d, ref a) => a.Switch(ref d.FlipHorizontal) && a.Switch(ref d.FlipVertical)),
        Of("background", ["bg"], "R:G:B, 3 or 6 hex digits, or nothing for none",
            "Fill for transparent pixels, extension and padding.",
            (ref d, ref a) => a.Color(ref d.Background), mayBeEmpty: true),
        Of("background_alpha", ["bga"], "a number from 0 to 1", "How opaque the background is.",
            (ref d, ref a) => a.Number(ref d.BackgroundAlpha, 0, 1)),
    ];

    private static PictureOption[] Look() =>
    [
        Of("blur", ["bl"], "0 or a number from 0.3 to 100", "Gaussian blur, sigma in pixels of the result.",
            (ref d, ref a) => a.Sigma(ref d.Blur, 0.3, 100)),
        Of("sharpen", ["sh"], "0 or a number from 0.3 to 10", "Sharpening, sigma in pixels of the result.",
            (ref d, ref a) => a.Sigma(ref d.Sharpen, 0.3, 10)),
        Of("pixelate", ["pix"], "a whole number from 0 to 1000", "Side of the squares of a mosaic.",
            (ref d, ref a) => a.Whole(ref d.Pixelate, 0, 1_000)),
    ];

    private static PictureOption[] Encoding() =>
    [
        Of("quality", ["q"], "a whole number from 0 to 100", "Quality of the encoder; 0: that of the format.",
            (ref d, ref a) => a.Whole(ref d.Quality, 0, 100)),
        Of("format_quality", ["fq"], "FORMAT:QUALITY, as often as needed", "Quality by format.", Qualities),
        Of("max_bytes", ["mb"], "a whole number from 0 to 999999999", "Most bytes of a JPEG, WebP or AVIF: the "
            + "quality is lowered until it fits.",
            (ref d, ref a) => a.Whole(ref d.BytesMax, 0, TransformValues.WholeMax),
            "For AVIF too, and not for TIFF, which is lossless."),
        Of("dpi", [], "a whole number from 0 to 65535", "Dots in an inch that the file names.",
            (ref d, ref a) => a.Whole(ref d.Dpi, 0, ushort.MaxValue)),
        Of("format", ["f", "ext"], "jpg, png, webp, avif, gif, tiff, heic, jxl or best",
            "Format of the result; a format behind the source comes first. Best is the smallest of JPEG, PNG and what "
            + "the Accept header chooses from.",
            (ref d, ref a) => Format(ref d, a.Take()), "No svg, ico and bmp."),
        Of("disable_animation", ["da"], Switch, "Whether the first frame of an animation is all of it.",
            (ref d, ref a) => a.Switch(ref d.IsStill)),
        Of("strip_metadata", ["sm"], Switch, "Whether EXIF, XMP and IPTC are dropped.",
            (ref d, ref a) => a.Switch(ref d.StripMetadata)),
        Of("keep_copyright", ["kcr"], Switch, "Whether copyright and artist stay then.",
            (ref d, ref a) => a.Switch(ref d.KeepCopyright)),
        Of("strip_color_profile", ["scp"], Switch, "Whether colours become sRGB, without a profile.",
            (ref d, ref a) => a.Switch(ref d.StripColorProfile)),
        Of("preserve_hdr", ["ph"], Switch, "Whether a PNG, TIFF or AVIF has more than 8 bits a channel where the "
            + "source does.", (ref d, ref a) => a.Switch(ref d.KeepsDepth),
            "Not together with filters, trim, padding, extension, background and watermark."),
    ];

    private static bool Resizing(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var type = arguments.Take();
        ResizingType? read = type switch
        {
            "" => draft.Resizing,
            "fit" => ResizingType.Fit,
            "fill" => ResizingType.Fill,
            "fill-down" => ResizingType.FillDown,
            "force" => ResizingType.Force,
            "auto" => ResizingType.Auto,
            _ => null,
        };
        draft.Resizing = read ?? draft.Resizing;
        return read is not null;
    }

    private static bool Algorithm(ref PictureDraft draft, ref OptionArguments arguments)
    {
        Interpolation? read = arguments.Take() switch
        {
            "nearest" => Interpolation.Nearest,
            "linear" => Interpolation.Linear,
            "cubic" => Interpolation.Cubic,
            "lanczos2" => Interpolation.Lanczos2,
            "lanczos3" => Interpolation.Lanczos3,
            _ => null,
        };
        draft.Interpolation = read ?? draft.Interpolation;
        return read is not null;
    }

    private static bool BoxSize(ref PictureDraft draft, ref OptionArguments arguments) =>
        arguments.Whole(ref draft.Width, 0, Transform.SideMax)
        && arguments.Whole(ref draft.Height, 0, Transform.SideMax)
        && arguments.Switch(ref draft.Enlarge)
        && Extend(ref draft, ref arguments);

    // One number stands for both.
    private static bool Zoom(ref PictureDraft draft, ref OptionArguments arguments)
    {
        if (!arguments.Number(ref draft.ZoomX, 0.01, 100)) return false;
        draft.ZoomY = draft.ZoomX;
        return arguments.Number(ref draft.ZoomY, 0.01, 100);
    }

    private static bool Extend(ref PictureDraft draft, ref OptionArguments arguments) =>
        arguments.Switch(ref draft.Extend) && arguments.Gravity(ref draft.ExtendGravity, takesSmart: false);

    private static bool Crop(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var (width, height) = (0d, 0d);
        if (!arguments.Number(ref width, 0, Transform.SideMax)) return false;
        if (!arguments.Number(ref height, 0, Transform.SideMax)) return false;
        draft.Crop = width == 0 && height == 0 ? null : new Crop(null, null, Length(width), Length(height));
        draft.CropGravity = null;
        if (arguments.IsAtEnd) return true;
        var gravity = draft.Gravity;
        var read = arguments.Gravity(ref gravity);
        draft.CropGravity = gravity;
        return read;
    }

    private static bool CropRatio(ref PictureDraft draft, ref OptionArguments arguments) =>
        arguments.Number(ref draft.CropRatio, 0, 100) && draft.CropRatio is 0 or >= 0.01
        && arguments.Switch(ref draft.CropGrows);

    private static bool Trim(ref PictureDraft draft, ref OptionArguments arguments)
    {
        if (!arguments.Whole(ref draft.Trim, 1, byte.MaxValue)) return false;
        draft.TrimsAnimations = false;
        var digits = arguments.Take();
        if (!digits.IsEmpty && !OptionArguments.HexColor(digits, ref draft.TrimColor)) return false;
        if (draft.TrimColor == Magenta) draft.TrimColor = default(Color);
        return arguments.Switch(ref draft.TrimsEqualSides) && arguments.Switch(ref draft.TrimsEqualEnds);
    }

    private static Extent Length(double length) => length switch
    {
        0 => new Extent(Geometry.Whole, IsShare: true),
        < 1 => new Extent(Math.Max(1, (int)Math.Round(length * Geometry.Whole)), IsShare: true),
        _ => new Extent((int)length),
    };

    // As in CSS: a side that is not named is that of the opposite one, or of the top.
    private static bool PaddingSides(ref PictureDraft draft, ref OptionArguments arguments)
    {
        for (var index = 0; index < 4; index++)
        {
            var side = -1;
            if (!arguments.Whole(ref side, 0, TransformValues.BorderMax)) return false;
            if (side < 0) continue;
            draft.Padding = index switch
            {
                0 => new Padding(side, side, side, side),
                1 => draft.Padding with { Right = side, Left = side },
                2 => draft.Padding with { Bottom = side },
                _ => draft.Padding with { Left = side },
            };
        }
        return true;
    }

    /// <summary>Takes the name of a format; nothing leaves what was there.</summary>
    internal static bool Format(ref PictureDraft draft, ReadOnlySpan<char> name)
    {
        if (name.IsEmpty) return true;
        draft.IsBest = name is "best";
        draft.Format = ImageFormats.Parse(name);
        return draft.IsBest || draft.Format is not null;
    }

    private static bool Qualities(ref PictureDraft draft, ref OptionArguments arguments)
    {
        while (!arguments.IsAtEnd)
        {
            ImageFormat? format = null;
            var quality = 0;
            if (!arguments.Format(ref format) || format is null || arguments.IsAtEnd) return false;
            if (!arguments.Whole(ref quality, 1, 100) || quality == 0) return false;
            (draft.Qualities ??= [])[format.Value] = quality;
        }
        return true;
    }
}
