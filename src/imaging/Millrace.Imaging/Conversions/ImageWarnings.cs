namespace Millrace.Imaging.Conversions;

/// <summary>
/// The features of a source image that are missing from its result. The numeric values are part of the protocol between
/// kernels, workers and edges, and must fit in 16 bits.
/// </summary>
[Flags]
public enum ImageWarnings
{
    None = 0,
    SvgForeignObject = 1,
    SvgTextPath = 2,
    SvgTextPosition = 4,
    SvgExternalReference = 8,
    SvgEmbeddedImage = 16,
    SvgFont = 32,
    SvgCssVariable = 64,
    SvgCss = 128,
    SvgScript = 256,
    SvgAnimation = 512,
    SvgPathLength = 1024,
    PdfFont = 2048,
    AvifAnimation = 4096,
    FaceModel = 8192,
    Hdr = 16384,
    VideoKeyframe = 32768,
}

/// <summary>
/// The codes and descriptions of <see cref="ImageWarnings"/>. All text is constant, so none comes from an image.
/// Warnings that only a newer release defines are ignored.
/// </summary>
public static class WarningCodes
{
    private static readonly (ImageWarnings Warning, string Code, string Description)[] Known =
    [
        (ImageWarnings.SvgForeignObject, "svg-foreign-object",
            "HTML in a foreignObject element was omitted or simplified. Export the labels as SVG text."),
        (ImageWarnings.SvgTextPath, "svg-text-path", "Text on a path was omitted. Convert the text to outlines."),
        (ImageWarnings.SvgTextPosition, "svg-text-position",
            "The positions, rotation or length of characters were ignored. Convert the text to outlines."),
        (ImageWarnings.SvgExternalReference, "svg-external-reference",
            "A reference to another file was ignored. Embed the file in the SVG."),
        (ImageWarnings.SvgEmbeddedImage, "svg-embedded-image",
            "An embedded image is damaged or unsupported. Embed a valid PNG or JPEG image."),
        (ImageWarnings.SvgFont, "svg-font",
            "A font that the SVG needs is not installed, or emoji lost their colors. Convert the text to outlines."),
        (ImageWarnings.SvgCssVariable, "svg-css-variable",
            "Some CSS variables may not have been applied. Replace the variables with their values."),
        (ImageWarnings.SvgCss, "svg-css",
            "An unsupported CSS function, property or rule was ignored. Use SVG attributes with plain values."),
        (ImageWarnings.SvgScript, "svg-script", "A script or event handler was ignored."),
        (ImageWarnings.SvgAnimation, "svg-animation", "An animation was ignored."),
        (ImageWarnings.SvgPathLength, "svg-path-length",
            "A pathLength attribute was ignored. Give the lengths of dashes in user units."),
        (ImageWarnings.PdfFont, "pdf-font",
            "Characters are missing or wrong, because their font is neither embedded nor installed. Embed the font."),
        (ImageWarnings.AvifAnimation, "avif-animation",
            "Only the first frame was converted, because the animation is rotated or cropped, or libaom is missing."),
        (ImageWarnings.FaceModel, "face-model",
            "A smart crop was used, because this build of Millrace cannot detect faces. Install a release package."),
        (ImageWarnings.Hdr, "hdr",
            "High dynamic range was lost. A gain map needs JPEG output without color changes or an oblique rotation. "
            + "PQ and HLG need lossy AVIF output that is only resized, cropped or turned."),
        (ImageWarnings.VideoKeyframe, "video-keyframe",
            "The keyframe before the requested time was used, because the exact frame exceeds the limits. Encode the "
            + "video with more keyframes."),
    ];

    /// <summary>Returns a message for each warning, which starts with its code.</summary>
    public static IEnumerable<string> Describe(this ImageWarnings warnings) =>
        Known.Where(each => warnings.HasFlag(each.Warning)).Select(each => $"{each.Code}: {each.Description}");

    /// <summary>Returns the comma-separated codes, or null if there are no warnings.</summary>
    public static string? ToText(this ImageWarnings warnings) =>
        warnings != ImageWarnings.None && JoinCodes(warnings) is { Length: > 0 } text ? text : null;

    /// <summary>Parses the result of <see cref="ToText"/>.</summary>
    public static ImageWarnings Parse(string? text) =>
        text is null ? ImageWarnings.None : FromCodes(text.Split(',', StringSplitOptions.TrimEntries));

    private static string JoinCodes(ImageWarnings warnings) =>
        string.Join(", ", Known.Where(each => warnings.HasFlag(each.Warning)).Select(each => each.Code));

    private static ImageWarnings FromCodes(string[] codes) =>
        Known.Where(each => codes.Contains(each.Code)).Aggregate(ImageWarnings.None, (all, each) => all | each.Warning);
}
