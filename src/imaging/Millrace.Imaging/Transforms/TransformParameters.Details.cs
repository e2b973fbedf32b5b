using Values = Millrace.Imaging.Transforms.TransformValues;

namespace Millrace.Imaging.Transforms;

// Within the namespace, where it goes before the namespace Millrace.Core.Text.
using Text = TransformText;

public static partial class TransformParameters
{
    private static TransformParameter[] Source() =>
    [
        Of("page", Values.Whole(0, 99_999), "Page of a PDF or TIFF, or frame of an animation whose result does not "
            + "move (animation=first, or a format without animations), counted from 0.",
            "0", "2", Set<int>((t, v) => t with { Page = v }), t => Text.NumberUnlessZero(t.Page)),
        Of("pages", Values.Whole(1, 100), "How many of them are used, one below the other.",
            "1", "3", Set<int>((t, v) => t with { Pages = v }), t => t.Pages == 1 ? null : Text.Number(t.Pages)),
        Of("thumbnail", Values.Switch, "Takes the thumbnail that an AVIF holds for the image, where there is one.",
            "false", "true", Set<bool>((t, v) => t with { Thumbnail = v }), t => Text.Switch(t.Thumbnail)),
    ];

    private static TransformParameter[] Tone() =>
    [
        Of("unsharp", FilterValues.Unsharp, "Sharpens what was scaled down and has no sharpen; always: all.",
            "none", "1,24", Set<Unsharp>((t, v) => t with { Unsharp = v }), t => FilterValues.Text(t.Unsharp)),
        Of("blur-areas", FilterValues.BlurAreas, "Gaussian blur of parts of the upright source.",
            "none", "10,0.25,0.1,0.5,0.3", Set<BlurAreas>((t, v) => t with { BlurAreas = v }),
            t => FilterValues.Text(t.BlurAreas)),
        Of("progressive-blur", FilterValues.ProgressiveBlur, "Gaussian blur that grows from one side to the other.",
            "none", "10,down,0.5,1", Set<ProgressiveBlur>((t, v) => t with { ProgressiveBlur = v }),
            t => FilterValues.Text(t.ProgressiveBlur)),
        Of("brightness", Values.Signed(255), "Added to each channel of a colour.",
            "0", "-20", SetTone<int>((t, v) => t with { Brightness = v }),
            t => Text.NumberUnlessZero(t.Tones?.Brightness ?? 0)),
        Of("contrast", Values.TenThousandths(0, 10), "Multiplies how far colours are from middle grey.",
            "1", "1.2", SetTone<decimal>((t, v) => t with { Contrast = v }),
            t => t.Tones is { Contrast: not 1 and var contrast } ? Text.Factor(contrast) : null),
        Of("saturation", Values.TenThousandths(0, 10), "Multiplies how far colours are from a grey as bright.",
            "1", "1.5", SetTone<decimal>((t, v) => t with { Saturation = v }),
            t => t.Tones is { Saturation: not 1 and var saturation } ? Text.Factor(saturation) : null),
        Of("monochrome", ToneValues.Monochrome, "Shades from black through a colour to white.",
            "none", "1,b3b3b3", SetTone<Monochrome>((t, v) => t with { Monochrome = v }),
            t => ToneValues.Text(t.Tones?.Monochrome)),
        Of("duotone", ToneValues.Duotone, "Shades from one colour to another.",
            "none", "0.8,000040,ffffe0", SetTone<Duotone>((t, v) => t with { Duotone = v }),
            t => ToneValues.Text(t.Tones?.Duotone)),
        Of("colorize", ToneValues.Colorize, "Lays a colour over the image.",
            "none", "0.3,ff0000", SetTone<Colorize>((t, v) => t with { Colorize = v }),
            t => ToneValues.Text(t.Tones?.Colorize)),
        Of("gradient", ToneValues.Gradient, "Lays a colour over the image that fades in.",
            "none", "0.7,000000,down,0.5,1", SetTone<Gradient>((t, v) => t with { Gradient = v }),
            t => ToneValues.Text(t.Tones?.Gradient)),
    ];

    private static TransformParameter[] Mark() =>
    [
        Of("watermark", WatermarkValues.Source, "An image laid over the result: the part named watermark of the same "
            + "request, one known by the SHA-256 of its bytes, or a text, in Pango's markup.",
            "none", "upload", SetMark<string>((w, v) => w with { Source = v }), t => t.Watermark?.Source),
        Of("watermark-gravity", Values.Placed, "Where the watermark stands on the result.",
            "center", "south-east", SetMark<Gravity>((w, v) => w with { Gravity = v }),
            t => Text.Gravity(t.Watermark?.Gravity)),
        Of("watermark-opacity", Values.Hundredths(0.01m, 100), "Opacity of the watermark in percent.",
            "100", "50", SetMark<decimal>((w, v) => w with { OpacityPercent = v }),
            t => t.Watermark is { OpacityPercent: < 100 and var opacity } ? Text.Factor(opacity) : null),
        Of("watermark-scale", Values.Whole(1, 100), "Width of the watermark in percent of the result's.",
            "its own size, less where it does not fit", "25", SetMark<int>((w, v) => w with { ScalePercent = v }),
            t => Text.NumberUnlessZero(t.Watermark?.ScalePercent ?? 0)),
        Of("watermark-margin", Values.Whole(0, Values.BorderMax),
            "Distance from the edges that watermark-gravity names, in pixels times dpr.",
            "0", "16", SetMark<int>((w, v) => w with { Margin = v }),
            t => Text.NumberUnlessZero(t.Watermark?.Margin ?? 0)),
    ];

    private static TransformParameter[] MarkLayout() =>
    [
        Of("watermark-size", WatermarkValues.Size, "The box that the watermark is scaled to; what reaches past the "
            + "result is cut off.",
            "by watermark-scale", "25%,25%", SetMark<MarkSize>((w, v) => w with { Size = v }),
            t => WatermarkValues.Text(t.Watermark?.Size)),
        Of("watermark-tiles", WatermarkValues.Gaps, "Covers the result with watermarks, with these gaps between them.",
            "one watermark", "20,20", SetMark<MarkGaps>((w, v) => w with { Tiles = v }),
            t => WatermarkValues.Text(t.Watermark?.Tiles)),
        Of("watermark-rotate", Values.Whole(0, 359), "Degrees to turn the watermark clockwise.",
            "0", "45", SetMark<int>((w, v) => w with { Rotate = v }),
            t => Text.NumberUnlessZero(t.Watermark?.Rotate ?? 0)),
        Of("watermark-shadow", Values.Sigma(0.3m, 100), "Sigma of a black shadow behind the watermark, in pixels.",
            "0", "3", SetMark<decimal>((w, v) => w with { Shadow = v }),
            t => Text.NumberUnlessZero(t.Watermark?.Shadow ?? 0)),
    ];

    private static TransformParameter[] Details() =>
    [
        Of("or-format", FormatSets.Value, "Further formats to make the result in: the smallest is taken.",
            "none", "png,webp", Set<FormatSet>((t, v) => t with { OrFormats = v }), t => FormatSets.Text(t.OrFormats)),
        Of("depth", Depths.Value, "Bits of a channel: 8, or more in a PNG, TIFF or AVIF where the source has more and "
            + "nothing is asked for that looks at colours or adds some.",
            "8", "keep", Set<bool>((t, v) => t with { KeepsDepth = v }), t => t.KeepsDepth ? "keep" : null),
        Of("near-lossless", Values.Switch, "WebP that is lossless but for small changes before: more at lower quality.",
            "false", "true", Set<bool>((t, v) => t with { NearLossless = v }), t => Text.Switch(t.NearLossless)),
        Of("subsampling", Subsamplings.Value, "Whether a JPEG, AVIF or HEIC stores colours at half the sides; "
            + "auto: below quality 90.",
            "auto", "off", Set<Subsampling>((t, v) => t with { Subsampling = v }),
            t => Text.Name(Subsamplings, t.Subsampling, Subsampling.Auto)),
        Of("trellis", Values.Switch, "Trellis quantisation of a JPEG: smaller, and slower.",
            "false", "true", SetJpeg<bool>((t, v) => t with { Trellis = v }),
            t => Text.Switch(t.Jpeg?.Trellis == true)),
        Of("deringing", Values.Switch, "Less ringing beside black letters on white in a JPEG.",
            "false", "true", SetJpeg<bool>((t, v) => t with { Deringing = v }),
            t => Text.Switch(t.Jpeg?.Deringing == true)),
        Of("optimize-scans", Values.Switch, "Looks for the smallest scans of a progressive JPEG.",
            "false", "true", SetJpeg<bool>((t, v) => t with { OptimizeScans = v }),
            t => Text.Switch(t.Jpeg?.OptimizeScans == true)),
        Of("quant-table", Values.Whole(0, 8), "Quantisation table of a JPEG, as mozjpeg counts them; 0 is the "
            + "standard's.",
            "0", "3", SetJpeg<int>((t, v) => t with { QuantTable = v }),
            t => Text.NumberUnlessZero(t.Jpeg?.QuantTable ?? 0)),
        Of("colors", ColorCounts.Value, "Most colours of a PNG, which then has a palette.",
            "all", "256", Set<int>((t, v) => t with { Colors = v }), t => Text.Number(t.Colors)),
    ];
}
