using Values = Millrace.Imaging.Transforms.TransformValues;

namespace Millrace.Imaging.Transforms;

public static partial class TransformParameters
{
    private static TransformParameter[] CreateSizeParameters() =>
    [
        Create("width", Values.Integer(1, Transform.SideMax), "Target width in pixels, multiplied by dpr.",
            "calculated from the height and the aspect ratio", "300", Set<int>((t, v) => t with { Width = v }),
            t => TransformSerializer.Number(t.Width)),
        Create("height", Values.Integer(1, Transform.SideMax), "Target height in pixels, multiplied by dpr.",
            "calculated from the width and the aspect ratio", "200", Set<int>((t, v) => t with { Height = v }),
            t => TransformSerializer.Number(t.Height)),
        Create("fit", Fits.Value,
            "How the image is resized to the target width and height: scaled to fit (inside), cropped (cover), padded "
            + "(contain) or distorted (fill). The other modes are variants of these; the transform parameter reference "
            + "shows an example of each. The modes inside, scale-down and stretch need only a width or a height; the "
            + "other modes require both.",
            "inside", "cover",
            (d, v) => d with { Transform = d.Transform with { Fit = v.Fit }, ScaleDown = v.ScaleDown },
            t => TransformSerializer.Name(Fits, (t.Fit, false), (Fit.Inside, false))),
        Create("min-width", Values.Integer(1, Transform.SideMax),
            "Minimum width in pixels, multiplied by dpr. The image is scaled up to this width if necessary, and any "
            + "part that exceeds the target size is cropped.",
            "none", "100", Set<int>((t, v) => t with { MinWidth = v }), t => TransformSerializer.Number(t.MinWidth)),
        Create("min-height", Values.Integer(1, Transform.SideMax),
            "Minimum height in pixels, multiplied by dpr. Works like min-width.",
            "none", "100", Set<int>((t, v) => t with { MinHeight = v }), t => TransformSerializer.Number(t.MinHeight)),
        Create("side-limit", Values.Integer(1, Transform.SideMax),
            "Maximum width and height of the output in pixels, including padding. A larger result is scaled down "
            + "proportionally.",
            "none", "1000", Set<int>((t, v) => t with { SideLimit = v }), t => TransformSerializer.Number(t.SideLimit)),
        Create("zoom", Values.Zoom,
            "Zoom factor. Multiplies the image size and the target size after the fit mode is applied. Does not affect "
            + "padding or offsets.",
            "1", "1.5,2", Set<Zoom?>((t, v) => t with { Zoom = v }), t => TransformSerializer.Zoom(t.Zoom)),
        Create("density", Values.TenThousandths(0.01m, Values.DensityMax),
            "Device pixel ratio. Works like the dpr parameter, but does not scale a raster image beyond its source "
            + "resolution unless enlarge is true.",
            "1", "2", Set<decimal>((t, v) => t with { Density = v }),
            t => t.Density == 1 ? null : TransformSerializer.Factor(t.Density)),
        Create("enlarge", Values.Flag,
            "Enlarges an image that is smaller than the target size. SVG and PDF are always enlarged.",
            "false", "true", Set<bool>((t, v) => t with { Enlarge = v }), t => TransformSerializer.Switch(t.Enlarge)),
        Create("dpr", Values.Hundredths(0.1m, 8),
            "Device pixel ratio. Multiplies width, height, padding, watermark-margin and other output lengths in "
            + "pixels. Results are rounded half up.",
            "1", "2", (d, v) => d with { Dpr = v }, _ => null),
        Create("extend", Values.Flag,
            "Extends the canvas to the target size if the resized image is smaller. The new area is filled with the "
            + "background color.",
            "false", "true", Set<bool>((t, v) => t with { Extend = v }), t => TransformSerializer.Switch(t.Extend)),
        Create("extend-ratio", Values.Flag,
            "Extends the canvas to the aspect ratio of the target size. The new area is filled with the background "
            + "color.",
            "false", "true", Set<bool>((t, v) => t with { ExtendRatio = v }),
            t => TransformSerializer.Switch(t.ExtendRatio)),
        Create("extend-gravity", Values.Position, "Position of the image on an extended canvas.",
            "the value of gravity", "south-east", Set<Gravity>((t, v) => t with { ExtendGravity = v }),
            t => TransformSerializer.ExplicitGravity(t.ExtendGravity)),
        Create("resampling", Resamplings.Value, "Resampling algorithm used for resizing.",
            "lanczos3", "linear", Set<Interpolation>((t, v) => t with { Interpolation = v }),
            t => TransformSerializer.Name(Resamplings, t.Interpolation, Interpolation.Lanczos3)),
    ];

    private static TransformParameter[] CreateGeometryParameters() =>
    [
        Create("crop", Values.Crop,
            "Crops the source image after auto-orientation and before resizing. X and Y are offsets from the top left; "
            + "without them, gravity positions the crop area. The values are not multiplied by dpr.",
            "the whole image", "10%,0,80%,100%", Set<Crop>((t, v) => t with { Crop = v }),
            t => TransformSerializer.Crop(t.Crop)),
        Create("crop-ratio", Values.CropRatio,
            "Adjusts the area selected by crop=W,H to an aspect ratio (width divided by height). The area shrinks by "
            + "default. With 'grow', the area grows as far as the source image allows.",
            "no adjustment", "1.5", Set<CropRatio>((t, v) => t with { CropRatio = v }),
            t => TransformSerializer.CropRatio(t.CropRatio)),
        Create("crop-gravity", Values.Gravity, "Position of the crop area when crop specifies only a width and height.",
            "the value of gravity", "north,0,20", Set<Gravity>((t, v) => t with { CropGravity = v }),
            t => TransformSerializer.ExplicitGravity(t.CropGravity)),
        Create("gravity", Values.Gravity,
            "Selects the part of the image to keep for crop and fit=cover, and the position of the image on an "
            + "extended canvas. The value 'smart' detects the most interesting region. The value 'face' keeps the "
            + "faces, and acts as 'smart' if there are none.",
            "center", "north", Set<Gravity>((t, v) => t with { Gravity = v }),
            t => TransformSerializer.Gravity(t.Gravity)),
        Create("face-zoom", Values.Hundredths(0, 1),
            "How closely gravity=face crops around the faces with fit=cover: 0 keeps as much of the image as "
            + "possible, and 1 keeps only the heads.",
            "0", "0.75", Set<decimal>((t, v) => t with { FaceZoom = v }),
            t => TransformSerializer.NumberUnlessZero(t.FaceZoom)),
        Create("face-crop", Values.Hundredths(0, 100),
            "Crops to the bounds of the faces, multiplied by this factor. With fit=cover, the area grows to the aspect "
            + "ratio of the target size. If there are faces, crop and trim have no effect.",
            "0", "2", Set<decimal>((t, v) => t with { FaceCrop = v }),
            t => TransformSerializer.NumberUnlessZero(t.FaceCrop)),
        Create("face-position", FacePosition.Value,
            "Position of the faces in the result of gravity=face or face-crop, as far as the image allows. The value "
            + "'proportional' keeps their relative position. Offsets are not multiplied by dpr.",
            "near the center", "west", Set<FacePosition>((t, v) => t with { FacePosition = v }),
            t => t.FacePosition?.ToString()),
        Create("centering", Centerings.Value,
            "How a centered position is rounded. With 'exact', opposite margins differ by at most one pixel. With "
            + "'imgproxy', which image URLs use, the position is the same as in imgproxy and can be one pixel further "
            + "right or down. Padding that is multiplied by density is then rounded half to even.",
            "exact", "imgproxy", Set<Centering>((t, v) => t with { Centering = v }),
            t => TransformSerializer.Name(Centerings, t.Centering, Centering.Exact)),
        Create("auto-orient", Values.Flag, "Rotates the image according to its EXIF orientation.",
            "true", "false", Set<bool>((t, v) => t with { AutoOrient = v }), t => t.AutoOrient ? null : "false"),
        Create("rotate", Values.Angle,
            "Rotates the image clockwise by this many degrees, after auto-orientation and cropping. Width and height "
            + "apply to the rotated image, and the background fills the corners that an oblique angle adds.",
            "0", "90", Set<decimal>((t, v) => t.WithAngle(v)),
            t => TransformSerializer.NumberUnlessZero(t.Rotate + t.Tilt)),
        Create("flip", Flips.Value, "Flips the image after rotation.",
            "none", "horizontal", Set<Flip>((t, v) => t with { Flip = v }),
            t => TransformSerializer.Name(Flips, t.Flip, Flip.None)),
    ];

    private static TransformParameter[] CreateTrimParameters() =>
    [
        Create("trim", Values.Trim,
            "Removes borders whose color differs from trim-color by at most this threshold. Trimming happens before "
            + "cropping.",
            "false", "10", Set<int?>((t, v) => t with { Trim = v }), t => TransformSerializer.Number(t.Trim)),
        Create("trim-color", Values.TrimColor, "Color of the borders that trim removes.",
            "the color of the top-left pixel", "ffffff", Set<Color>((t, v) => t with { TrimColor = v }),
            t => t.TrimColor is { Alpha: 0 } ? "transparent" : TransformSerializer.Color(t.TrimColor)),
        Create("trim-equal", AxisChoices.Value,
            "Makes trim remove the same amount from the left and right edges (horizontal), from the top and bottom "
            + "edges (vertical), or both.",
            "none", "horizontal", Set<Axes>((t, v) => t with { TrimEqual = v }),
            t => TransformSerializer.Name(AxisChoices, t.TrimEqual, Axes.None)),
        Create("trim-margin", Values.Integer(0, Transform.SideMax),
            "Width of the border that trim leaves on each side, in source pixels.",
            "0", "2", Set<int>((t, v) => t with { TrimMargin = v }),
            t => TransformSerializer.NumberUnlessZero(t.TrimMargin)),
        Create("trim-denoise", Values.Flag,
            "Makes trim ignore noise, specks and lines of one pixel, by comparing the median of each 3 × 3 pixels.",
            "false", "true", Set<bool>((t, v) => t with { TrimDenoise = v }),
            t => TransformSerializer.Switch(t.TrimDenoise)),
        Create("trim-animations", Values.Flag, "Whether trim also applies to animations.",
            "true", "false", Set<bool>((t, v) => t with { TrimAnimations = v }),
            t => t.TrimAnimations ? null : "false"),
    ];

    private static TransformParameter[] CreateCanvasParameters() =>
    [
        Create("padding", Values.Padding,
            "Adds padding around the output. The values are in pixels and are multiplied by dpr. The padding is filled "
            + "with the background color.",
            "0", "10,20,10,20", Set<Padding>((t, v) => t with { Padding = v }),
            t => TransformSerializer.Padding(t.Padding)),
        Create("background", Values.Background,
            "Background color for transparent pixels, the extended canvas and padding.",
            "transparent, or white if the output format does not support transparency", "ffffff",
            Set<Color?>((t, v) => t with { Background = v }), t => TransformSerializer.Color(t.Background)),
        Create("fill", CanvasFill.Value,
            "Fills the extended canvas and padding with a color, the average color of the image (auto) or a blurred "
            + "copy of the image (blur). With 'behind', the fill also shows through transparent pixels of the image.",
            "the value of background", "blur", Set<CanvasFill>((t, v) => t with { Fill = v }), t => t.Fill?.ToString()),
        Create("corners", Corners.Value,
            "Rounds the corners of the output. A radius in pixels is multiplied by dpr. The value 50% gives an "
            + "ellipse, which is a circle if the output is square. The corners get COLOR or the background color.",
            "square corners", "20", Set<Corners>((t, v) => t with { Corners = v }), t => t.Corners?.ToString()),
    ];

    private static TransformParameter[] CreateEffectParameters() =>
    [
        Create("blur", Values.Sigma(0.3m, Values.BlurMax),
            "Applies a Gaussian blur. The value is the standard deviation (sigma) in output pixels.",
            "0", "2.5", Set<decimal>((t, v) => t with { Blur = v }), t => TransformSerializer.NumberUnlessZero(t.Blur)),
        Create("sharpen", Values.Sigma(0.3m, 10), "Sharpens the image. The value is the standard deviation (sigma) of "
            + "the filter in output pixels.",
            "0", "1", Set<decimal>((t, v) => t with { Sharpen = v }),
            t => TransformSerializer.NumberUnlessZero(t.Sharpen)),
        Create("pixelate", Values.Pixelate, "Pixelates the image with blocks of this size, in output pixels.",
            "0", "12", Set<int>((t, v) => t with { Pixelate = v }),
            t => TransformSerializer.NumberUnlessZero(t.Pixelate)),
        Create("grayscale", Values.Flag, "Converts the image to grayscale.",
            "false", "true", Set<bool>((t, v) => t with { Grayscale = v }),
            t => TransformSerializer.Switch(t.Grayscale)),
    ];

    private static TransformParameter[] CreateOutputParameters() =>
    [
        Create("format", Formats.Value,
            "Output format. The value 'auto' selects the best format that the Accept header allows. ICO output is "
            + "scaled down to fit 256 × 256 pixels.",
            "the source format", "webp", Set<OutputFormat>((t, v) => t with { Format = v }),
            t => TransformSerializer.Name(Formats, t.Format, OutputFormat.Source)),
        Create("quality", Values.Integer(1, 100), "Encoder quality for JPEG, WebP, AVIF, HEIC and JPEG XL output.",
            DescribeDefaultsByFormat(a => a.Quality), "75", Set<int>((t, v) => t with { Quality = v }),
            t => TransformSerializer.Number(t.Quality)),
        Create("max-bytes", Values.Integer(1, Values.IntegerMax),
            "Maximum output size in bytes. The quality is reduced until the output fits. If it cannot fit, the "
            + "conversion fails with output-too-large. Encoding can take up to 8 times as long.",
            "no limit", "50000", Set<int>((t, v) => t with { BytesMax = v }),
            t => TransformSerializer.Number(t.BytesMax)),
        Create("auto-quality", AutoQualityValue.Value,
            "Selects the quality automatically to reach a target file size or a target visual difference (DSSIM), "
            + "calculated as (1 - SSIM) / 2. Encoding can take up to 8 times as long.",
            "none", "dssim,0.02,70,80", Set<AutoQuality>((t, v) => t with { AutoQuality = v }),
            t => AutoQualityValue.Format(t.AutoQuality)),
        Create("dpi", Values.Integer(1, ushort.MaxValue),
            "Resolution to record in the output metadata, in dots per inch.",
            "the format's default", "300", Set<int>((t, v) => t with { Dpi = v }),
            t => TransformSerializer.Number(t.Dpi)),
        Create("progressive", Values.Flag, "Writes a progressive JPEG, or an interlaced PNG or GIF.",
            "false", "true", Set<bool>((t, v) => t with { Progressive = v }),
            t => TransformSerializer.Switch(t.Progressive)),
        Create("lossless", Values.Flag,
            "Uses lossless compression for WebP, AVIF, HEIC and JPEG XL. PNG, TIFF, BMP and ICO are always lossless.",
            "false", "true", Set<bool>((t, v) => t with { Lossless = v }), t => TransformSerializer.Switch(t.Lossless)),
        Create("effort", Values.Integer(EncodingDefaults.EffortMin, EncodingDefaults.EffortMax),
            "Encoder effort. Higher values are slower and produce smaller files. Not available for TIFF, BMP and ICO.",
            DescribeDefaultsByFormat(a => a.Effort), "4", Set<int>((t, v) => t with { Effort = v }),
            t => TransformSerializer.Number(t.Effort)),
        Create("metadata", Metadata.Value,
            "Controls EXIF, XMP and IPTC metadata. 'strip' removes all metadata, 'copyright' keeps only the copyright "
            + "and artist fields, and 'keep' preserves the metadata.",
            "strip", "copyright", Set<MetadataPolicy>((t, v) => t with { Metadata = v }),
            t => TransformSerializer.Name(Metadata, t.Metadata, MetadataPolicy.Strip)),
        Create("hdr", DynamicRanges.Value,
            "The value 'keep' preserves high dynamic range: a photo's gain map in JPEG output, and PQ or HLG in 10-bit "
            + "AVIF output. If that is impossible, the response has the warning 'hdr'.",
            "sdr", "keep", Set<bool>((t, v) => t with { KeepsHdr = v }), t => t.KeepsHdr ? "keep" : null),
        Create("color", Colors.Value,
            "Color profile handling. 'srgb' converts the image to sRGB, and 'keep' preserves the ICC profile of the "
            + "source.",
            "srgb", "keep", Set<ColorPolicy>((t, v) => t with { Color = v }),
            t => TransformSerializer.Name(Colors, t.Color, ColorPolicy.Srgb)),
        Create("animation", Animations.Value, "Whether to keep an animation or use only its first frame.",
            "keep", "first", (d, v) => d with { FirstFrame = v }, _ => null),
        Create("frames", Values.Integer(1, Values.FramesMax),
            "Maximum number of animation frames to keep, starting with the first frame.",
            "all", "50", Set<int>((t, v) => t with { FramesMax = v }), t => TransformSerializer.Number(t.FramesMax)),
        Create("palette", Palettes.Value,
            "Whether PNG output uses a palette of up to 256 colors, which reduces the file size. The value 'auto' uses "
            + "a palette only if no color is lost, and 'source' also if the source image has one.",
            "auto", "false", Set<PaletteUse>((t, v) => t with { Palette = v }),
            t => TransformSerializer.Name(Palettes, t.Palette, PaletteUse.Auto)),
        Create("on-damage", Damages.Value,
            "How to handle an image with missing or corrupt pixel data. 'refuse' rejects the image. 'keep' converts "
            + "the readable data and adds the Millrace-Damaged response header. It also accepts an SVG, PDF or "
            + "Illustrator file of which visible content cannot be drawn, and a text with letters that no font has.",
            "refuse", "keep", Set<bool>((t, v) => t with { KeepsDamaged = v }),
            t => TransformSerializer.Name(Damages, t.KeepsDamaged, false)),
    ];
}
