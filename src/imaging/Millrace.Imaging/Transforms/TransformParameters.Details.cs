using Millrace.Imaging.Formats.Video;

using Values = Millrace.Imaging.Transforms.TransformValues;

namespace Millrace.Imaging.Transforms;

public static partial class TransformParameters
{
    private static TransformParameter[] CreateSourceParameters() =>
    [
        Create("page", Values.Integer(0, 99_999),
            "Zero-based index of the PDF or TIFF page to use. If an animation is converted to a still image (with "
            + "animation=first, or to a format without animation support), this parameter selects the frame.",
            "0", "2", Set<int>((t, v) => t with { Page = v }), t => TransformSerializer.NumberUnlessZero(t.Page)),
        Create("pages", Values.Integer(1, 100),
            "Number of pages or frames to use, starting at the index specified by the page parameter. The pages are "
            + "stacked vertically.",
            "1", "3", Set<int>((t, v) => t with { Pages = v }),
            t => t.Pages == 1 ? null : TransformSerializer.Number(t.Pages)),
        Create("thumbnail", Values.Flag,
            "Uses the embedded thumbnail of an AVIF image, if present, instead of the main image.",
            "false", "true", Set<bool>((t, v) => t with { Thumbnail = v }),
            t => TransformSerializer.Switch(t.Thumbnail)),
        Create("video-second", Values.Hundredths(0, VideoStill.SecondMax),
            "Time of the frame to use if the source is a video, in seconds. A time after the end gives the last frame.",
            "1", "2.5", Set<decimal>((t, v) => t with { Still = t.Still with { Second = v } }),
            t => t.Still.Second == VideoStill.Default.Second ? null : TransformSerializer.Factor(t.Still.Second)),
        Create("video-keyframe", Values.Flag,
            "Uses the last keyframe up to video-second, which is faster and needs less of the file.",
            "false", "true", Set<bool>((t, v) => t with { Still = t.Still with { IsKeyframe = v } }),
            t => TransformSerializer.Switch(t.Still.IsKeyframe)),
    ];

    private static TransformParameter[] CreateFilterParameters() =>
    [
        Create("unsharp", FilterValues.Unsharp,
            "Applies an unsharp mask. A higher WEIGHT or a lower DIVIDER sharpens more. Unless 'always' is specified, "
            + "the mask applies only if the image was scaled down and sharpen is not set.",
            "none", "1,24", Set<Unsharp>((t, v) => t with { Unsharp = v }), t => FilterValues.Format(t.Unsharp)),
        Create("blur-areas", FilterValues.BlurAreas,
            "Applies a Gaussian blur to rectangular areas. The coordinates refer to the source image after "
            + "auto-orientation.",
            "none", "10,0.25,0.1,0.5,0.3", Set<BlurAreas>((t, v) => t with { BlurAreas = v }),
            t => FilterValues.Format(t.BlurAreas)),
        Create("blur-faces", Values.Sigma(0.3m, 100),
            "Blurs the faces that are detected in a still image. The value is the standard deviation (sigma) in output "
            + "pixels. Small, turned or covered faces can be missed.",
            "0", "12", Set<decimal>((t, v) => t with { BlurFaces = v }),
            t => TransformSerializer.NumberUnlessZero(t.BlurFaces)),
        Create("progressive-blur", FilterValues.ProgressiveBlur,
            "Applies a Gaussian blur whose strength increases from zero at the START position to SIGMA at the STOP "
            + "position.",
            "none", "10,down,0.5,1", Set<ProgressiveBlur>((t, v) => t with { ProgressiveBlur = v }),
            t => FilterValues.Format(t.ProgressiveBlur)),
    ];

    private static TransformParameter[] CreateToneParameters() =>
    [
        Create("brightness", Values.SignedInteger(255),
            "Adjusts brightness by adding this value to each color channel.",
            "0", "-20", SetTone<int>((t, v) => t with { Brightness = v }),
            t => TransformSerializer.NumberUnlessZero(t.Tones?.Brightness ?? 0)),
        Create("contrast", Values.TenThousandths(0, 10),
            "Contrast multiplier. Values above 1 increase contrast, and values below 1 reduce it.",
            "1", "1.2", SetTone<decimal>((t, v) => t with { Contrast = v }),
            t => t.Tones is { Contrast: not 1 and var contrast } ? TransformSerializer.Factor(contrast) : null),
        Create("saturation", Values.TenThousandths(0, 10),
            "Saturation multiplier. Values above 1 increase saturation, and 0 removes all color.",
            "1", "1.5", SetTone<decimal>((t, v) => t with { Saturation = v }),
            t => t.Tones is { Saturation: not 1 and var saturation } ? TransformSerializer.Factor(saturation) : null),
        Create("hue", Values.SignedInteger(180), "Rotates the hue of every color by this many degrees.",
            "0", "90", SetTone<int>((t, v) => t with { Hue = v }),
            t => TransformSerializer.NumberUnlessZero(t.Tones?.Hue ?? 0)),
        Create("rgb", ToneValues.Offsets, "Adds these values to the red, green and blue channels.",
            "0,0,0", "40,0,-40", SetTone<ChannelOffsets>((t, v) => t with { Offsets = v }),
            t => ToneValues.Format(t.Tones?.Offsets ?? default)),
        Create("invert", Values.Flag, "Inverts the colors, as in a negative.",
            "false", "true", SetTone<bool>((t, v) => t with { Invert = v }),
            t => TransformSerializer.Switch(t.Tones?.Invert == true)),
    ];

    private static TransformParameter[] CreateTintParameters() =>
    [
        Create("monochrome", ToneValues.Monochrome,
            "Converts the image to shades of one color, from black through COLOR to white.",
            "none", "1,b3b3b3", SetTone<Monochrome>((t, v) => t with { Monochrome = v }),
            t => ToneValues.Format(t.Tones?.Monochrome)),
        Create("duotone", ToneValues.Duotone, "Maps shadows to the color DARK and highlights to the color LIGHT.",
            "none", "0.8,000040,ffffe0", SetTone<Duotone>((t, v) => t with { Duotone = v }),
            t => ToneValues.Format(t.Tones?.Duotone)),
        Create("colorize", ToneValues.Colorize,
            "Overlays the image with a color. Add 'keep-alpha' to preserve the original transparency.",
            "none", "0.3,ff0000", SetTone<Colorize>((t, v) => t with { Colorize = v }),
            t => ToneValues.Format(t.Tones?.Colorize)),
        Create("gradient", ToneValues.Gradient, "Overlays a gradient that changes from transparent at the START "
            + "position to COLOR at the STOP position.",
            "none", "0.7,000000,down,0.5,1", SetTone<Gradient>((t, v) => t with { Gradient = v }),
            t => ToneValues.Format(t.Tones?.Gradient)),
    ];

    private static TransformParameter[] CreateWatermarkParameters() =>
    [
        Create("watermark", WatermarkValues.Source,
            "Adds an image or text as a watermark. 'upload' uses the multipart field named watermark. 'sha256:HASH' "
            + "uses the same field and verifies its SHA-256 checksum. 'text:TEXT' draws the text. To add more "
            + $"watermarks, number their parameters from 2 to {Watermark.CountMax}, as in watermark2 and "
            + "watermark2-gravity. All image watermarks of a request use the same uploaded image.",
            "none", "upload", SetWatermark<string>((w, v) => w with { Source = v }), t => t.Watermark?.Source),
        Create("watermark-gravity", Values.Position, "Position of the watermark on the output.",
            "center", "south-east", SetWatermark<Gravity>((w, v) => w with { Gravity = v }),
            t => TransformSerializer.Gravity(t.Watermark?.Gravity)),
        Create("watermark-opacity", Values.Hundredths(0.01m, 100), "Opacity of the watermark, in percent.",
            "100", "50", SetWatermark<decimal>((w, v) => w with { OpacityPercent = v }),
            t => t.Watermark is { OpacityPercent: < 100 and var opacity } ? TransformSerializer.Factor(opacity) : null),
        Create("watermark-scale", Values.Integer(1, 100), "Width of the watermark as a percentage of the output width.",
            "the original size, reduced if necessary to fit", "25",
            SetWatermark<int>((w, v) => w with { ScalePercent = v }),
            t => TransformSerializer.NumberUnlessZero(t.Watermark?.ScalePercent ?? 0)),
        Create("watermark-margin", Values.Integer(0, Values.BorderMax),
            "Distance between the watermark and the edges selected by watermark-gravity. The value is in pixels and is "
            + "multiplied by dpr.",
            "0", "16", SetWatermark<int>((w, v) => w with { Margin = v }),
            t => TransformSerializer.NumberUnlessZero(t.Watermark?.Margin ?? 0)),
    ];

    private static TransformParameter[] CreateWatermarkLayoutParameters() =>
    [
        Create("watermark-size", WatermarkValues.Size,
            "Scales the watermark to fit within this size. Any part outside the output is clipped. Cannot be combined "
            + "with watermark-scale or watermark-margin.",
            "determined by watermark-scale", "25%,25%", SetWatermark<WatermarkSize>((w, v) => w with { Size = v }),
            t => WatermarkValues.Format(t.Watermark?.Size)),
        Create("watermark-tiles", WatermarkValues.Gaps,
            "Repeats the watermark across the output, with these horizontal and vertical gaps.",
            "no tiling", "20,20", SetWatermark<WatermarkGaps>((w, v) => w with { Tiles = v }),
            t => WatermarkValues.Format(t.Watermark?.Tiles)),
        Create("watermark-repeat", AxisChoices.Value,
            "Repeats the watermark from edge to edge, in one row (horizontal), one column (vertical) or a grid (both). "
            + "The copies are spaced evenly. Cannot be combined with watermark-tiles.",
            "none", "horizontal", SetWatermark<Axes>((w, v) => w with { Repeat = v }),
            t => TransformSerializer.Name(AxisChoices, t.Watermark?.Repeat ?? Axes.None, Axes.None)),
        Create("watermark-rotate", Values.Integer(0, 359), "Rotates the watermark clockwise by this many degrees.",
            "0", "45", SetWatermark<int>((w, v) => w with { Rotate = v }),
            t => TransformSerializer.NumberUnlessZero(t.Watermark?.Rotate ?? 0)),
        Create("watermark-shadow", Values.Sigma(0.3m, 100),
            "Adds a black shadow behind the watermark. The value is the standard deviation (sigma) of the shadow's "
            + "blur in pixels.",
            "0", "3", SetWatermark<decimal>((w, v) => w with { Shadow = v }),
            t => TransformSerializer.NumberUnlessZero(t.Watermark?.Shadow ?? 0)),
        Create("watermark-wrap", WatermarkValues.Wrap,
            "Breaks a text into lines of at most this width, and aligns them to the side of watermark-gravity. Like "
            + "the size of the text, the width is not multiplied by dpr.",
            "0 (no wrapping)", "80%", SetWatermark<Extent>((w, v) => w with { Wrap = v }),
            t => WatermarkValues.Format(t.Watermark?.Wrap)),
    ];

    private static TransformParameter[] CreateEncoderParameters() =>
    [
        Create("or-format", FormatSet.Value, "Additional output formats to try. The smallest result is returned.",
            "none", "png,webp", Set<FormatSet>((t, v) => t with { OrFormats = v }),
            t => t.OrFormats.IsEmpty ? null : t.OrFormats.ToString()),
        Create("or-source", Values.Flag,
            "Returns the source image without its metadata if no pixel changes and the requested format would be "
            + "larger. This always happens if no format is requested, or if the format is negotiated.",
            "false", "true", Set<bool>((t, v) => t with { OrSource = v }), t => TransformSerializer.Switch(t.OrSource)),
        Create("depth", Depths.Value,
            "Bit depth per channel. The value 'keep' preserves a source depth above 8 bits in PNG, TIFF or AVIF "
            + "output, unless the transform uses filters, trim, padding, extend, background or watermark.",
            "8", "keep", Set<bool>((t, v) => t with { KeepsDepth = v }), t => t.KeepsDepth ? "keep" : null),
        Create("near-lossless", Values.Flag,
            "Uses near-lossless WebP compression, which adjusts pixel values slightly before lossless encoding. A "
            + "lower quality allows larger adjustments.",
            "false", "true", Set<bool>((t, v) => t with { NearLossless = v }),
            t => TransformSerializer.Switch(t.NearLossless)),
        Create("subsampling", Subsamplings.Value,
            "Chroma subsampling for JPEG, AVIF and HEIC output. The value 'auto' enables subsampling below quality 90.",
            "auto", "off", Set<Subsampling>((t, v) => t with { Subsampling = v }),
            t => TransformSerializer.Name(Subsamplings, t.Subsampling, Subsampling.Auto)),
        Create("trellis", Values.Flag,
            "Uses trellis quantization for JPEG output, which produces smaller files but is slower.",
            "false", "true", SetJpeg<bool>((t, v) => t with { Trellis = v }),
            t => TransformSerializer.Switch(t.Jpeg?.Trellis == true)),
        Create("deringing", Values.Flag,
            "Reduces ringing artifacts around black text on a white background in JPEG output.",
            "false", "true", SetJpeg<bool>((t, v) => t with { Deringing = v }),
            t => TransformSerializer.Switch(t.Jpeg?.Deringing == true)),
        Create("optimize-scans", Values.Flag, "Optimizes the scans of a progressive JPEG to reduce the file size.",
            "false", "true", SetJpeg<bool>((t, v) => t with { OptimizeScans = v }),
            t => TransformSerializer.Switch(t.Jpeg?.OptimizeScans == true)),
        Create("quant-table", Values.Integer(0, 8),
            "Index of the mozjpeg quantization table for JPEG output. 0 is the table from the JPEG standard.",
            "0", "3", SetJpeg<int>((t, v) => t with { QuantTable = v }),
            t => TransformSerializer.NumberUnlessZero(t.Jpeg?.QuantTable ?? 0)),
        Create("colors", ColorCounts.Value, "Converts PNG output to a palette with at most this many colors.",
            "no limit", "256", Set<int>((t, v) => t with { Colors = v }), t => TransformSerializer.Number(t.Colors)),
    ];
}
