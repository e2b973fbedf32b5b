using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.UrlOption;

namespace Millrace.Urls.Imgproxy;

public static partial class UrlOptionCatalogue
{
    private const string PixelSyntax = "an integer from 0 to 65535";
    private static readonly Color Magenta = new(255, 0, 255);

    private const string BooleanSyntax = "1, t or true to enable (any other value disables)";
    private const string GravitySyntax =
        "no, so, ea, we, noea, nowe, soea, sowe or ce, optionally followed by the offsets "
        + ":X:Y (values of 1 or more are pixels; smaller values are a fraction of the image size), or a focus point "
        + "fp:X:Y with coordinates from 0 to 1";

    private static UrlOption[] CreateSizeOptions() =>
    [
        Create("resize", ["rs"],
            "TYPE:WIDTH:HEIGHT:ENLARGE:EXTEND:GRAVITY, with the values described for resizing_type and size",
            "Shorthand for resizing_type and size.",
            (ref d, ref a) => ReadResizingType(ref d, ref a) && ReadSize(ref d, ref a), mayBeEmpty: true),
        Create("size", ["s"],
            "WIDTH:HEIGHT:ENLARGE:EXTEND:GRAVITY, with the values described for width, height, enlarge and extend",
            "Shorthand for width, height, enlarge and extend.", ReadSize, mayBeEmpty: true),
        Create("resizing_type", ["rt"], "fit, fill, fill-down, force or auto",
            "How the image is resized. fit (the default) scales the image to fit within the requested size. fill "
            + "scales the image to cover the size and crops the excess. fill-down is like fill, but crops a smaller "
            + "image to the requested aspect ratio. force stretches the image to the size. auto uses fill if the image "
            + "and the size have the same orientation (landscape or portrait), and fit otherwise.", ReadResizingType),
        Create("resizing_algorithm", ["ra"], "nearest, linear, cubic, lanczos2 or lanczos3",
            "Resampling algorithm used for resizing. Default: lanczos3.", ReadResizingAlgorithm),
        Create("width", ["w"], PixelSyntax,
            "Output width in pixels. If 0 (the default), the width is calculated from the height and the aspect ratio.",
            (ref d, ref a) => a.ReadInteger(ref d.Width, 0, Transform.SideMax)),
        Create("height", ["h"], PixelSyntax,
            "Output height in pixels. If 0 (the default), the height is calculated from the width and the aspect "
            + "ratio.",
            (ref d, ref a) => a.ReadInteger(ref d.Height, 0, Transform.SideMax)),
        Create("min-width", ["mw"], PixelSyntax,
            "Minimum width in pixels. The image is scaled up to this width if necessary, and any part that exceeds the "
            + "requested size is cropped. Default: 0 (no minimum).",
            (ref d, ref a) => a.ReadInteger(ref d.MinWidth, 0, Transform.SideMax)),
        Create("min-height", ["mh"], PixelSyntax,
            "Minimum height in pixels. Works like min-width. Default: 0 (no minimum).",
            (ref d, ref a) => a.ReadInteger(ref d.MinHeight, 0, Transform.SideMax)),
        Create("max_result_dimension", ["mrd"], PixelSyntax,
            "Maximum width and height of the output, in pixels. A larger result is scaled down proportionally, "
            + "including its padding. Default: 0 (no limit).",
            (ref d, ref a) => a.ReadInteger(ref d.SideLimit, 0, Transform.SideMax),
            "Always allowed in URLs. The server's limits also apply."),
        Create("zoom", ["z"], "a number from 0.01 to 100, or two such numbers as X:Y",
            "Multiplies the image dimensions after resizing. Does not affect padding or offsets. Default: 1.", ReadZoom,
            "Rounded to four decimal places."),
        Create("dpr", [], "a number from 0.01 to 8",
            "Device pixel ratio. Multiplies the size, padding and offsets. Default: 1.",
            (ref d, ref a) => a.ReadNumber(ref d.Dpr, 0.01, 8), "The maximum is 8."),
        Create("enlarge", ["el"], BooleanSyntax,
            "Enlarges an image that is smaller than the requested size. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.Enlarge)),
        Create("extend", ["ex"], $"EXTEND:GRAVITY, where EXTEND is 1 or 0 and GRAVITY is {GravitySyntax}",
            "Extends the canvas to the requested size if the resized image is smaller. GRAVITY positions the image on "
            + "the canvas. Default: 0:ce.", ReadExtend),
        Create("extend_aspect_ratio", ["extend_ar", "exar"], "EXTEND:GRAVITY, with the values described for extend",
            "Extends the canvas to the aspect ratio of the requested size. Default: 0:ce.",
            (ref d, ref a) => a.ReadBoolean(ref d.ExtendRatio)
                && a.ReadGravity(ref d.ExtendRatioGravity, takesSmart: false)),
    ];

    private static UrlOption[] CreateGeometryOptions() =>
    [
        Create("page", ["pg"], "an integer from 0 to 99999",
            "Zero-based index of the PDF or TIFF page to use. For an animation with still output, selects the frame. "
            + "Default: 0.", (ref d, ref a) => a.ReadInteger(ref d.Page, 0, 99_999),
            "Animated PNG images always use the first frame."),
        Create("pages", ["pgs"], "an integer from 1 to 100",
            "Number of pages or frames to use, starting at page. The pages are stacked vertically. Default: 1.",
            (ref d, ref a) => a.ReadInteger(ref d.Pages, 1, 100), "Only one page of a PDF is used."),
        Create("enforce_thumbnail", ["eth"], BooleanSyntax,
            "Uses the embedded thumbnail of an AVIF image, if present, instead of the main image. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.Thumbnail), "HEIC thumbnails are not used."),
        Create("gravity", ["g"], $"sm, {GravitySyntax}",
            "Selects the part of the image to keep when cropping. sm (smart) detects the most interesting region. "
            + "Default: ce (center).",
            (ref d, ref a) => a.ReadGravity(ref d.Gravity)),
        Create("crop", ["c"],
            "WIDTH:HEIGHT:GRAVITY, where sizes of 1 or more are pixels, smaller sizes are a fraction of the source "
            + "size, and 0 is the full width or height",
            "Crops the source image before resizing. GRAVITY defaults to the value of the gravity option.", ReadCrop),
        Create("crop_aspect_ratio", ["crop_ar", "car"],
            "RATIO:ENLARGE, where RATIO is 0 (disabled) or a number from 0.01 to 100, and ENLARGE is 1 or 0",
            "Adjusts the crop area to an aspect ratio (width divided by height). The area shrinks by default. If "
            + "ENLARGE is 1, the area grows as far as the source image allows.",
            ReadCropRatio),
        Create("trim", ["t"],
            "THRESHOLD:COLOR:EQUAL_HOR:EQUAL_VER, where THRESHOLD is an integer from 1 to 255, COLOR is 3 or 6 hex "
            + "digits, and EQUAL_HOR and EQUAL_VER are 1 or 0",
            "Removes borders whose color differs from COLOR by at most THRESHOLD. COLOR defaults to the color of the "
            + "top-left pixel. EQUAL_HOR and EQUAL_VER remove the same amount from opposite edges. Animations are not "
            + "trimmed.",
            ReadTrim, "The color ff00ff matches only transparent pixels."),
        Create("padding", ["pd"], "TOP:RIGHT:BOTTOM:LEFT, each an integer from 0 to 10000",
            "Adds padding around the output, in pixels. Omitted values follow the CSS shorthand rules. Default: 0.",
            ReadPadding),
        Create(
            "auto_rotate", ["ar"], BooleanSyntax, "Rotates the image according to its EXIF orientation. Default: true.",
            (ref d, ref a) => a.ReadBoolean(ref d.AutoRotate)),
        Create("rotate", ["rot"], "a multiple of 90", "Rotates the image clockwise by this many degrees. Default: 0.",
            (ref d, ref a) => a.ReadInteger(ref d.Rotate, -36_000, 36_000) && d.Rotate % 90 == 0),
        Create("flip", ["fl"], "HORIZONTAL:VERTICAL, each 1 or 0",
            "Flips the image horizontally, vertically or both. Default: 0:0.",
            (ref d, ref a) => a.ReadBoolean(ref d.FlipHorizontal) && a.ReadBoolean(ref d.FlipVertical)),
        Create("background", ["bg"],
            "R:G:B with values from 0 to 255, 3 or 6 hex digits, or an empty value for no background",
            "Background color for transparent pixels, the extended canvas and padding. Default: transparent, or white "
            + "if the output format does not support transparency.",
            (ref d, ref a) => a.ReadColor(ref d.Background), mayBeEmpty: true),
        Create("background_alpha", ["bga"], "a number from 0 to 1", "Opacity of the background color. Default: 1.",
            (ref d, ref a) => a.ReadNumber(ref d.BackgroundAlpha, 0, 1)),
    ];

    private static UrlOption[] CreateEffectOptions() =>
    [
        Create("blur", ["bl"], "0 or a number from 0.3 to 100",
            "Applies a Gaussian blur with this sigma, in output pixels. Default: 0 (disabled).",
            (ref d, ref a) => a.ReadSigma(ref d.Blur, 0.3, 100)),
        Create("sharpen", ["sh"], "0 or a number from 0.3 to 10",
            "Sharpens the image with this sigma, in output pixels. Default: 0 (disabled).",
            (ref d, ref a) => a.ReadSigma(ref d.Sharpen, 0.3, 10)),
        Create("pixelate", ["pix"], "an integer from 0 to 1000",
            "Pixelates the image with blocks of this size, in output pixels. Default: 0 (disabled).",
            (ref d, ref a) => a.ReadInteger(ref d.Pixelate, 0, 1_000)),
    ];

    private static UrlOption[] CreateOutputOptions() =>
    [
        Create("quality", ["q"], "an integer from 0 to 100",
            "Encoder quality. If 0 (the default), format_quality or the default quality of the output format applies.",
            (ref d, ref a) => a.ReadInteger(ref d.Quality, 0, 100)),
        Create("format_quality", ["fq"],
            "one or more FORMAT:QUALITY pairs separated by colons, with QUALITY from 1 to 100",
            "Encoder quality for each output format. Applies if quality is not set.", ReadFormatQualities),
        Create("max_bytes", ["mb"], "an integer from 0 to 999999999",
            "Maximum size of JPEG, WebP or AVIF output, in bytes. The quality is reduced until the output fits or the "
            + "lowest quality is reached. Default: 0 (no limit).",
            (ref d, ref a) => a.ReadInteger(ref d.BytesMax, 0, TransformValues.IntegerMax),
            "Also applies to AVIF. Does not apply to TIFF, which is always lossless."),
        Create("dpi", [], "an integer from 0 to 65535",
            "Resolution to record in the output metadata, in dots per inch. Default: 0 (the format's default).",
            (ref d, ref a) => a.ReadInteger(ref d.Dpi, 0, ushort.MaxValue)),
        Create("format", ["f", "ext"], "jpg, png, webp, avif, gif, tiff, heic, jxl or best",
            "Output format. A format suffix on the source URL takes precedence. best returns the smallest result among "
            + "JPEG, PNG and the formats negotiated through the Accept header. Default: the source format.",
            (ref d, ref a) => ReadFormat(ref d, a.ReadNext()), "svg, ico and bmp output is not supported."),
        Create("disable_animation", ["da"], BooleanSyntax, "Uses only the first frame of an animation. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.IsStill)),
        Create("strip_metadata", ["sm"], BooleanSyntax, "Removes EXIF, XMP and IPTC metadata. Default: true.",
            (ref d, ref a) => a.ReadBoolean(ref d.StripMetadata)),
        Create("keep_copyright", ["kcr"], BooleanSyntax,
            "Keeps the copyright and artist fields when strip_metadata is enabled. Default: true.",
            (ref d, ref a) => a.ReadBoolean(ref d.KeepCopyright)),
        Create("strip_color_profile", ["scp"], BooleanSyntax,
            "Converts the image to sRGB and removes the color profile. Default: true.",
            (ref d, ref a) => a.ReadBoolean(ref d.StripColorProfile)),
        Create("preserve_hdr", ["ph"], BooleanSyntax,
            "Keeps more than 8 bits per channel in PNG, TIFF or AVIF output if the source has a higher bit depth. "
            + "Default: false.", (ref d, ref a) => a.ReadBoolean(ref d.KeepsDepth),
            "Has no effect in combination with filters, trim, padding, extend, background or watermark."),
    ];

    private static bool ReadResizingType(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var type = arguments.ReadNext();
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

    private static bool ReadResizingAlgorithm(ref UrlDraft draft, ref OptionArguments arguments)
    {
        Interpolation? read = arguments.ReadNext() switch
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

    private static bool ReadSize(ref UrlDraft draft, ref OptionArguments arguments) =>
        arguments.ReadInteger(ref draft.Width, 0, Transform.SideMax)
        && arguments.ReadInteger(ref draft.Height, 0, Transform.SideMax)
        && arguments.ReadBoolean(ref draft.Enlarge)
        && ReadExtend(ref draft, ref arguments);

    // A single number applies to both axes.
    private static bool ReadZoom(ref UrlDraft draft, ref OptionArguments arguments)
    {
        if (!arguments.ReadNumber(ref draft.ZoomX, 0.01, 100)) return false;
        draft.ZoomY = draft.ZoomX;
        return arguments.ReadNumber(ref draft.ZoomY, 0.01, 100);
    }

    private static bool ReadExtend(ref UrlDraft draft, ref OptionArguments arguments) =>
        arguments.ReadBoolean(ref draft.Extend) && arguments.ReadGravity(ref draft.ExtendGravity, takesSmart: false);

    private static bool ReadCrop(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var (width, height) = (0d, 0d);
        if (!arguments.ReadNumber(ref width, 0, Transform.SideMax)) return false;
        if (!arguments.ReadNumber(ref height, 0, Transform.SideMax)) return false;
        draft.Crop = width == 0 && height == 0 ? null : new Crop(null, null, ToCropExtent(width), ToCropExtent(height));
        draft.CropGravity = null;
        if (arguments.IsAtEnd) return true;
        var gravity = draft.Gravity;
        var read = arguments.ReadGravity(ref gravity);
        draft.CropGravity = gravity;
        return read;
    }

    private static bool ReadCropRatio(ref UrlDraft draft, ref OptionArguments arguments) =>
        arguments.ReadNumber(ref draft.CropRatio, 0, 100) && draft.CropRatio is 0 or >= 0.01
        && arguments.ReadBoolean(ref draft.CropGrows);

    private static bool ReadTrim(ref UrlDraft draft, ref OptionArguments arguments)
    {
        if (!arguments.ReadInteger(ref draft.Trim, 1, byte.MaxValue)) return false;
        draft.TrimsAnimations = false;
        var digits = arguments.ReadNext();
        if (!digits.IsEmpty && !OptionArguments.TryParseHexColor(digits, ref draft.TrimColor)) return false;
        if (draft.TrimColor == Magenta) draft.TrimColor = default(Color);
        return arguments.ReadBoolean(ref draft.TrimsEqualSides) && arguments.ReadBoolean(ref draft.TrimsEqualEnds);
    }

    private static Extent ToCropExtent(double length) => length switch
    {
        0 => new Extent(Geometry.FullScale, IsShare: true),
        < 1 => new Extent(Math.Max(1, (int)Math.Round(length * Geometry.FullScale)), IsShare: true),
        _ => new Extent((int)length),
    };

    // As in CSS, an omitted side takes the value of the opposite side, or of the top if only one value is given.
    private static bool ReadPadding(ref UrlDraft draft, ref OptionArguments arguments)
    {
        for (var index = 0; index < 4; index++)
        {
            var side = -1;
            if (!arguments.ReadInteger(ref side, 0, TransformValues.BorderMax)) return false;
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

    /// <summary>Parses an output format name into the draft. An empty name leaves the format unchanged.</summary>
    internal static bool ReadFormat(ref UrlDraft draft, ReadOnlySpan<char> name)
    {
        if (name.IsEmpty) return true;
        draft.IsBest = name is "best";
        draft.Format = ImageFormats.Parse(name);
        return draft.IsBest || draft.Format is not null;
    }

    private static bool ReadFormatQualities(ref UrlDraft draft, ref OptionArguments arguments)
    {
        while (!arguments.IsAtEnd)
        {
            ImageFormat? format = null;
            var quality = 0;
            if (!arguments.ReadFormat(ref format) || format is null || arguments.IsAtEnd) return false;
            if (!arguments.ReadInteger(ref quality, 1, 100) || quality == 0) return false;
            (draft.Qualities ??= [])[format.Value] = quality;
        }
        return true;
    }
}
