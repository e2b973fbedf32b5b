using Values = Millrace.Imaging.Transforms.TransformValues;

namespace Millrace.Imaging.Transforms;

// Within the namespace, where it goes before the namespace Millrace.Core.Text.
using Text = TransformText;

public static partial class TransformParameters
{
    private static TransformParameter[] Size() =>
    [
        Of("width", Values.Whole(1, Transform.SideMax), "Width of the box, in pixels times dpr.",
            "follows the height", "300", Set<int>((t, v) => t with { Width = v }), t => Text.Number(t.Width)),
        Of("height", Values.Whole(1, Transform.SideMax), "Height of the box, in pixels times dpr.",
            "follows the width", "200", Set<int>((t, v) => t with { Height = v }), t => Text.Number(t.Height)),
        Of("fit", Fits.Value, "How the image meets the box: whole within it, covering it and cropped, whole and "
            + "extended to it, or stretched (these three need both sides); scale-down is inside that never enlarges. "
            + "stretch also takes one side, and keeps proportions where it may not enlarge; cover-down gives the ratio "
            + "of the box where the image is smaller; auto is cover where both are wide or both are tall, else inside.",
            "inside", "cover",
            (d, v) => d with { Transform = d.Transform with { Fit = v.Fit }, ScaleDown = v.ScaleDown },
            t => Text.Name(Fits, (t.Fit, false), (Fit.Inside, false))),
        Of("min-width", Values.Whole(1, Transform.SideMax), "Least width, in pixels times dpr: the image is scaled up "
            + "to it, and cropped to the box.",
            "none", "100", Set<int>((t, v) => t with { MinWidth = v }), t => Text.Number(t.MinWidth)),
        Of("min-height", Values.Whole(1, Transform.SideMax), "Least height, as min-width.",
            "none", "100", Set<int>((t, v) => t with { MinHeight = v }), t => Text.Number(t.MinHeight)),
        Of("side-limit", Values.Whole(1, Transform.SideMax), "Longest side of the result with its padding: all is "
            + "scaled down together to it.",
            "none", "1000", Set<int>((t, v) => t with { SideLimit = v }), t => Text.Number(t.SideLimit)),
        Of("zoom", Values.Zoom, "Multiplies image and box after fitting, both sides or X,Y; not padding and offsets.",
            "1", "1.5,2", Set<Zoom?>((t, v) => t with { Zoom = v }), t => Text.Zoom(t.Zoom)),
        Of("density", Values.TenThousandths(0.01m, 8), "As dpr, but no more than the image has pixels for, unless it "
            + "may be enlarged.",
            "1", "2", Set<decimal>((t, v) => t with { Density = v }),
            t => t.Density == 1 ? null : Text.Factor(t.Density)),
        Of("enlarge", Values.Switch, "Scales an image smaller than the box up to it.",
            "false", "true", Set<bool>((t, v) => t with { Enlarge = v }), t => Text.Switch(t.Enlarge)),
        Of("dpr", Values.Hundredths(0.1m, 8), "Device pixels in a pixel: multiplies width, height, padding and "
            + "watermark-margin, rounded half up.",
            "1", "2", (d, v) => d with { Dpr = v }, _ => null),
        Of("extend", Values.Switch, "Extends a result smaller than the box to it with the background.",
            "false", "true", Set<bool>((t, v) => t with { Extend = v }), t => Text.Switch(t.Extend)),
        Of("extend-ratio", Values.Switch, "Extends the result to the ratio of the box with the background.",
            "false", "true", Set<bool>((t, v) => t with { ExtendRatio = v }), t => Text.Switch(t.ExtendRatio)),
        Of("extend-gravity", Values.Placed, "Where an extended image stands.",
            "by gravity", "south-east", Set<Gravity>((t, v) => t with { ExtendGravity = v }),
            t => Text.OwnGravity(t.ExtendGravity)),
        Of("resampling", Resamplings.Value, "How pixels are mixed where the image is scaled.",
            "lanczos3", "linear", Set<Interpolation>((t, v) => t with { Interpolation = v }),
            t => Text.Name(Resamplings, t.Interpolation, Interpolation.Lanczos3)),
    ];

    private static TransformParameter[] Shape() =>
    [
        Of("crop", Values.Crop, "The part of the upright source to keep, before scaling: placed by gravity, or X and Y "
            + "from the top left. Not multiplied by dpr.",
            "the whole image", "10%,0,80%,100%", Set<Crop>((t, v) => t with { Crop = v }), t => Text.Crop(t.Crop)),
        Of("crop-ratio", Values.CropRatio, "Width divided by height of what crop=W,H keeps: it is cut to it, or "
            + "with grow extended as far as there is more of the image.",
            "its own", "1.5", Set<CropRatio>((t, v) => t with { CropRatio = v }), t => Text.CropRatio(t.CropRatio)),
        Of("crop-gravity", Values.Gravity, "What places crop=W,H.",
            "by gravity", "north,0,20", Set<Gravity>((t, v) => t with { CropGravity = v }),
            t => Text.OwnGravity(t.CropGravity)),
        Of("gravity", Values.Gravity, "Which part survives crop and fit=cover, and where an extended image stands.",
            "center", "north", Set<Gravity>((t, v) => t with { Gravity = v }), t => Text.Gravity(t.Gravity)),
        Of("auto-orient", Values.Switch, "Turns the image upright by its EXIF orientation.",
            "true", "false", Set<bool>((t, v) => t with { AutoOrient = v }), t => t.AutoOrient ? null : "false"),
        Of("rotate", Turns.Value, "Degrees to turn clockwise, after orientation and crop.",
            "0", "90", Set<int>((t, v) => t with { Rotate = v }), t => Text.NumberUnlessZero(t.Rotate)),
        Of("flip", Flips.Value, "Mirrors the image, after the turn.",
            "none", "horizontal", Set<Flip>((t, v) => t with { Flip = v }), t => Text.Name(Flips, t.Flip, Flip.None)),
        Of("trim", Values.Trim, "Cuts borders that differ from the top left pixel by at most this, before crop.",
            "false", "10", Set<int?>((t, v) => t with { Trim = v }), t => Text.Number(t.Trim)),
        Of("trim-color", Values.TrimColor, "The colour that trim cuts.",
            "that of the top left pixel", "ffffff", Set<Color>((t, v) => t with { TrimColor = v }),
            t => t.TrimColor is { Alpha: 0 } ? "transparent" : Text.Color(t.TrimColor)),
        Of("trim-equal", Axes.Value, "Cuts as much from the left as from the right, from the top as from the "
            + "bottom, or both.",
            "none", "horizontal", Set<TrimAxes>((t, v) => t with { TrimEqual = v }),
            t => Text.Name(Axes, t.TrimEqual, TrimAxes.None)),
        Of("trim-animations", Values.Switch, "Whether animations are trimmed too.",
            "true", "false", Set<bool>((t, v) => t with { TrimAnimations = v }),
            t => t.TrimAnimations ? null : "false"),
        Of("padding", Values.Padding, "Border around the result in pixels times dpr, filled with the background.",
            "0", "10,20,10,20", Set<Padding>((t, v) => t with { Padding = v }), t => Text.Padding(t.Padding)),
        Of("background", Values.Background, "Fill for extension, padding and transparent pixels.",
            "transparent, or white where the format has no transparency", "ffffff",
            Set<Color?>((t, v) => t with { Background = v }), t => Text.Color(t.Background)),
    ];

    private static TransformParameter[] Look() =>
    [
        Of("blur", Values.Sigma(0.3m, 100), "Gaussian blur, sigma in pixels of the result.",
            "0", "2.5", Set<decimal>((t, v) => t with { Blur = v }), t => Text.NumberUnlessZero(t.Blur)),
        Of("sharpen", Values.Sigma(0.3m, 10), "Sharpening, sigma in pixels of the result.",
            "0", "1", Set<decimal>((t, v) => t with { Sharpen = v }), t => Text.NumberUnlessZero(t.Sharpen)),
        Of("pixelate", Values.Pixelate, "Side of a mosaic tile in pixels of the result.",
            "0", "12", Set<int>((t, v) => t with { Pixelate = v }), t => Text.NumberUnlessZero(t.Pixelate)),
        Of("grayscale", Values.Switch, "Drops colours.",
            "false", "true", Set<bool>((t, v) => t with { Grayscale = v }), t => Text.Switch(t.Grayscale)),
    ];

    private static TransformParameter[] Encode() =>
    [
        Of("format", Formats.Value, "Format of the result; auto is the best that the Accept header names.",
            "the source's own", "webp", Set<OutputFormat>((t, v) => t with { Format = v }),
            t => Text.Name(Formats, t.Format, OutputFormat.Source)),
        Of("quality", Values.Whole(1, 100), "Quality of JPEG, WebP, AVIF, HEIC or JPEG XL.",
            ByFormat(a => a.Quality), "75", Set<int>((t, v) => t with { Quality = v }), t => Text.Number(t.Quality)),
        Of("max-bytes", Values.Whole(1, Values.WholeMax), "Most bytes of the result: quality is lowered until it "
            + "fits, which takes up to 8 times as long.",
            "any", "50000", Set<int>((t, v) => t with { BytesMax = v }), t => Text.Number(t.BytesMax)),
        Of("auto-quality", AutoQualityValue.Value, "Chooses the quality by how unlike the image the result "
            + "is, as (1 - SSIM) / 2, or by its bytes, which takes up to 8 times as long.",
            "none", "dssim,0.02,70,80", Set<AutoQuality>((t, v) => t with { AutoQuality = v }),
            t => AutoQualityValue.Text(t.AutoQuality)),
        Of("dpi", Values.Whole(1, ushort.MaxValue), "Dots in an inch that the file names.",
            "the format's default", "300", Set<int>((t, v) => t with { Dpi = v }), t => Text.Number(t.Dpi)),
        Of("progressive", Values.Switch, "Progressive JPEG, interlaced PNG or GIF.",
            "false", "true", Set<bool>((t, v) => t with { Progressive = v }), t => Text.Switch(t.Progressive)),
        Of("lossless", Values.Switch, "Lossless WebP, AVIF, HEIC or JPEG XL; PNG and TIFF always are.",
            "false", "true", Set<bool>((t, v) => t with { Lossless = v }), t => Text.Switch(t.Lossless)),
        Of("effort", Values.Whole(EncodingDefaults.EffortMin, EncodingDefaults.EffortMax),
            "Time spent on making the file smaller, from fastest to smallest; TIFF has none.",
            ByFormat(a => a.Effort), "4", Set<int>((t, v) => t with { Effort = v }), t => Text.Number(t.Effort)),
        Of("metadata", Metadata.Value, "What survives of EXIF, XMP and IPTC: nothing, copyright and artist, or all.",
            "strip", "copyright", Set<MetadataPolicy>((t, v) => t with { Metadata = v }),
            t => Text.Name(Metadata, t.Metadata, MetadataPolicy.Strip)),
        Of("color", Colors.Value, "Converts colours to sRGB, or keeps them with the source's ICC profile.",
            "srgb", "keep", Set<ColorPolicy>((t, v) => t with { Color = v }),
            t => Text.Name(Colors, t.Color, ColorPolicy.Srgb)),
        Of("animation", Animations.Value, "Keeps an animation, or its first frame only.",
            "keep", "first", (d, v) => d with { FirstFrame = v }, _ => null),
        Of("frames", Values.Whole(1, Values.FramesMax), "Most frames to keep of an animation, from the first.",
            "all", "50", Set<int>((t, v) => t with { FramesMax = v }), t => Text.Number(t.FramesMax)),
        Of("palette", Palettes.Value, "Gives a PNG a palette of 256 colours, which makes it smaller; auto does where "
            + "they are enough.",
            "auto", "false", Set<PaletteUse>((t, v) => t with { Palette = v }),
            t => Text.Name(Palettes, t.Palette, PaletteUse.Auto)),
        Of("on-damage", Damages.Value, "Refuses an image with missing or broken pixels, or keeps what there is; the "
            + "answer then has the header Millrace-Damaged.",
            "refuse", "keep", Set<bool>((t, v) => t with { KeepsDamaged = v }),
            t => Text.Name(Damages, t.KeepsDamaged, false)),
    ];
}
