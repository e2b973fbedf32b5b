using Millrace.Imaging.Formats;
using static Millrace.Hosting.Imgproxy.VariableMaps;

namespace Millrace.Hosting.Imgproxy;

/// <summary>imgproxy's variables for output formats, encoders, image limits and watermarks.</summary>
internal static class ProcessingVariables
{
    private const string Url = UrlOptions.Section + ":";
    private const string Defaults = ImgproxyVariable.Defaults;
    private const string Watermark = "Pictures:Watermark:";

    public static IReadOnlyList<ImgproxyVariable> All { get; } =
    [
        // Formats are negotiated in the order of these entries.
        new("ENFORCE_JXL", Enforce("jxl"),
            "Whether to serve JPEG XL to browsers that accept it, even if the URL specifies another format. Has no "
            + "effect unless libjxl is installed. Default: false."),
        new("AUTO_JXL", Negotiate("jxl"),
            "Whether to serve JPEG XL to browsers that accept it if the URL specifies no format. Has no effect "
            + "unless libjxl is installed. Default: false."),
        new("ENFORCE_AVIF", Enforce("avif"),
            "Whether to serve AVIF to browsers that accept it, even if the URL specifies another format. Default: "
            + "false."),
        new("AUTO_AVIF", Negotiate("avif"),
            "Whether to serve AVIF to browsers that accept it if the URL specifies no format. Default: false."),
        new("ENABLE_AVIF_DETECTION", Unless("AUTO_AVIF", Negotiate("avif")), "Legacy name of IMGPROXY_AUTO_AVIF."),
        new("ENFORCE_WEBP", Enforce("webp"),
            "Whether to serve WebP to browsers that accept it, even if the URL specifies another format. Default: "
            + "false."),
        new("AUTO_WEBP", Negotiate("webp"),
            "Whether to serve WebP to browsers that accept it if the URL specifies no format. Default: false."),
        new("ENABLE_WEBP_DETECTION", Unless("AUTO_WEBP", Negotiate("webp")), "Legacy name of IMGPROXY_AUTO_WEBP."),
        new("PREFERRED_FORMATS", List(Url + "PreferredFormats:#"),
            "Comma-separated output formats for URLs that specify none. A source in another format is converted to "
            + "the first listed format that preserves its animation and transparency."),
        new("SKIP_PROCESSING_FORMATS", MapSkippedFormats,
            "Comma-separated source formats that are served unprocessed when the output format would be the same."),
        new("ALWAYS_RASTERIZE_SVG", (value, _) => [(Url + "PassSvg", IsTrue(value) ? "false" : "true")],
            "Whether an SVG source is converted even if the URL specifies no format. If false, the SVG is returned "
            + "sanitized. Default: true."),
        new("SANITIZE_SVG", None, "Accepted but has no effect. SVG results are always sanitized."),
        new("QUALITY", (value, _) => [(Defaults, "fq:jpeg:" + value)],
            "Default quality of JPEG output. Use IMGPROXY_FORMAT_QUALITY for other formats."),
        new("FORMAT_QUALITY", MapQualities,
            "Default quality per format, for example jpeg=80,avif=50. Unsupported formats are ignored."),
        new("AUTOQUALITY_TARGET", Argument("aq:none:"), "Default target of `autoquality`: a DSSIM or a size in bytes."),
        new("AUTOQUALITY_MIN", Argument("aq:none::"), "Lowest quality that `autoquality` selects, also for AVIF."),
        new("AUTOQUALITY_MAX", Argument("aq:none:::"), "Highest quality that `autoquality` selects, also for AVIF."),
        new("AUTOQUALITY_ALLOWED_ERROR", Argument("aq:none::::"), "Allowed deviation from a DSSIM target."),
        // This entry must follow those above, which set the method to none.
        new("AUTOQUALITY_METHOD", (value, _) => [(Defaults, "aq:" + (value == "ml" ? "dssim" : value))],
            "Default method of `autoquality`: none, size or dssim. The method ml is replaced with dssim, which has "
            + "the same target but is slower. Default: none."),
        new("JPEG_PROGRESSIVE", Flag("jpgo:"), "Whether JPEG output is progressive."),
        new("JPEG_NO_SUBSAMPLE", Flag("jpgo::"), "Whether to disable chroma subsampling in JPEG output."),
        new("JPEG_TRELLIS_QUANT", Flag("jpgo:::"), "Whether to use trellis quantization for JPEG output."),
        new("JPEG_OVERSHOOT_DERINGING", Flag("jpgo::::"), "Whether to use overshoot deringing for JPEG output."),
        new("JPEG_OPTIMIZE_SCANS", Flag("jpgo:::::"), "Whether to optimize the scans of progressive JPEG output."),
        new("JPEG_QUANT_TABLE", Argument("jpgo::::::"), "Quantization table for JPEG output. Range: 0 to 8."),
        new("PNG_INTERLACED", Flag("pngo:"), "Whether PNG output is interlaced."),
        new("PNG_QUANTIZE", Flag("pngo::"), "Whether PNG output is reduced to a color palette."),
        new("PNG_QUANTIZATION_COLORS", Argument("pngo:::"),
            "Number of colors for quantized PNG output. Range: 2 to 256. The resulting palette has 2, 4, 16 or 256 "
            + "colors."),
        new("WEBP_COMPRESSION", Argument("webpo:"),
            "Compression mode of WebP output: lossy, near_lossless or lossless."),
        new("WEBP_EFFORT", (value, _) => [(Url + "WebpEffort", Format(((ParseNumber(value, 6) * 9) + 5) / 6))],
            "Effort of the WebP encoder, from 1 (fastest) to 6. Default: 2."),
        new("AVIF_SPEED", (value, _) => [(Url + "AvifEffort", Format(9 - ParseNumber(value, 9)))],
            "Speed of the AVIF encoder, from 0 to 9 (fastest). Default: 9."),
        new("JXL_EFFORT", Text(Url + "JxlEffort"), "Effort of the JPEG XL encoder, from 1 (fastest) to 9. Default: 3."),
        new("STRIP_METADATA", Flag("sm:"), "Whether to remove EXIF, XMP and IPTC metadata from the output."),
        new("KEEP_COPYRIGHT", Flag("kcr:"),
            "Whether to preserve the copyright and artist fields when metadata is removed."),
        new("STRIP_COLOR_PROFILE", Flag("scp:"), "Whether to convert the output to sRGB and remove its color profile."),
        new("PRESERVE_HDR", Flag("ph:"), "Whether to keep gain maps, PQ, HLG and more than 8 bits per channel."),
        new("AUTO_ROTATE", Flag("ar:"), "Whether to rotate images according to their EXIF orientation."),
        new("ENFORCE_THUMBNAIL", Flag("eth:"),
            "Whether to use the embedded thumbnail of an AVIF source instead of the main image. Default: false."),
        new("ENABLE_VIDEO_THUMBNAILS", (value, _) => [("Limits:AllowVideo", IsTrue(value) ? "true" : "false")],
            "Whether a video source gives one of its frames. Requires FFmpeg's libraries. Default: false."),
        new("VIDEO_THUMBNAIL_SECOND", Argument("vts:"), "Time of that frame, in seconds. Default: 1."),
        new("VIDEO_THUMBNAIL_KEYFRAMES", Flag("vtk:"), "Whether to use the last keyframe up to that time."),
        new("RETURN_ATTACHMENT", Flag("att:"),
            "Whether images are served as attachments, which browsers download instead of displaying."),
        new("MAX_ANIMATION_FRAMES", Argument("maf:"),
            "Maximum number of animation frames to keep. The server's own frame limit still applies."),
        new("MAX_ANIMATION_FRAME_RESOLUTION", Argument("mafr:"),
            "Maximum resolution of each frame of an animation, in megapixels. IMGPROXY_MAX_SRC_RESOLUTION also "
            + "applies to each frame."),
        new("MAX_SRC_RESOLUTION", Limit("Limits:PixelsMax", 1_000_000_000, factor: 1_000_000),
            "Maximum resolution of a source image, in megapixels. Capped at 1,000."),
        new("MAX_SRC_FILE_SIZE", Limit("Limits:BytesMax", 1 << 30),
            "Maximum size of a source image, in bytes. Capped at 1 GiB. If the value is 0, Millrace's default "
            + "limit applies."),
        new("MAX_RESULT_DIMENSION", MapResultDimension,
            "Maximum width and height of a result, in pixels, or 0 for no limit. A larger result is scaled "
            + "down. A URL that raises the limit with `mrd` is rejected."),
        new("WATERMARK_DATA", Text(Watermark + "Data"), "Default watermark image, encoded in Base64."),
        new("WATERMARK_PATH", Unless("WATERMARK_DATA", Text(Watermark + "Path")),
            "Path of the default watermark image file."),
        new("WATERMARK_URL", Unless("WATERMARK_DATA", Unless("WATERMARK_PATH", AllowedSource(Watermark + "Source"))),
            "Source URL of the default watermark image."),
        new("WATERMARK_OPACITY", Text(Url + "WatermarkOpacity"),
            "Factor by which the opacity of every watermark is multiplied. Range: 0 to 1. Default: 1."),
    ];

    // The colons in the prefix skip the preceding arguments of the option, which keep their current values.
    private static VariableMap Argument(string prefix) => (value, _) => [(Defaults, prefix + value)];

    private static VariableMap Flag(string prefix) => (value, _) => [(Defaults, prefix + (IsTrue(value) ? "1" : "0"))];

    private static VariableMap Negotiate(string format) =>
        (value, _) => IsTrue(value) ? [(Url + "AutoFormats:#", format)] : [];

    private static VariableMap Enforce(string format) =>
        (value, _) => IsTrue(value) ? [(Url + "AutoFormats:#", format), (Url + "EnforcedFormats:#", format)] : [];

    // imgproxy uses 0 for "no limit", which leaves Millrace's default limit in place.
    private static VariableMap Limit(string key, long max, long factor = 1) =>
        (value, _) => ParseNumber(value, max, factor) is > 0 and var limit ? [(key, Format(limit))] : [];

    // The hard limit allows for one pixel of rounding.
    private static IEnumerable<(string, string)> MapResultDimension(string value, Variables all) =>
        ParseNumber(value, 65_534, 1) is > 0 and var side
            ? [(Defaults, "mrd:" + Format(side)), ("Limits:OutputSideMax", Format(side + 1))]
            : [];

    // Skips unsupported output formats. URLs that request them are rejected, so they need no quality setting.
    private static IEnumerable<(string, string)> MapQualities(string value, Variables all) =>
        from pair in Split(value)
        let parts = pair.Split('=', StringSplitOptions.TrimEntries)
        where ImageFormats.Parse(parts[0]) is not null
        select (Defaults, "fq:" + string.Join(':', parts));

    private static IEnumerable<(string, string)> MapSkippedFormats(string value, Variables all)
    {
        var names = string.Join(':', Split(value).Where(name => ImageFormats.ParseResult(name) is not null));
        return names.Length == 0 ? [] : [(Defaults, "skp:" + names)];
    }
}
