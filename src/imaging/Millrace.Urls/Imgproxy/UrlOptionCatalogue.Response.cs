using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Text;
using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.TransformSetters;
using static Millrace.Urls.Imgproxy.UrlOption;

namespace Millrace.Urls.Imgproxy;

public static partial class UrlOptionCatalogue
{
    private const string Base64 = "URL-safe Base64";
    private const string MegapixelSyntax = "a number from 0 to 1000, where 0 selects the server's limit";
    private const string OneFrame = "A video gives only one frame.";

    private static UrlOption[] CreateResponseOptions() =>
    [
        Create("skip_processing", ["skp", "sp"], "a colon-separated list of formats",
            "Returns the source image unprocessed if its format is in the list and the output format is the same.",
            ReadSkipFormats,
            "An SVG is always sanitized. A URL with a watermark, overlay, blur, crop or rotation is converted."),
        Create("raw", [], BooleanSyntax, "Returns the source file unprocessed. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.IsRaw),
            "An unsigned URL returns only an image, without its private metadata, unless the allowed options name raw. "
            + "Cannot be combined with a watermark, overlay, blur, crop or rotation."),
        Create("cachebuster", ["cb"], "any text",
            "Changes the URL without affecting the result, so that no cache returns an older copy.",
            ReadCacheBuster, mayBeEmpty: true),
        Create("expires", ["exp"], "a Unix timestamp in seconds, or 0 for no expiration",
            "Expiration time of the URL. Requests for an expired URL return 404.", ReadExpires),
        Create("filename", ["fn"], $"a percent-encoded name, or NAME:1 with NAME in {Base64}",
            "File name for the Content-Disposition header, without the extension. Default: the source file name.",
            ReadFileName, mayBeEmpty: true),
        Create("return_attachment", ["att"], BooleanSyntax,
            "Sets Content-Disposition to attachment, so that browsers download the image. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.IsAttachment)),
        Create("private", [], BooleanSyntax,
            "Sets Cache-Control to private, so that browsers may cache the image but CDNs may not. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.IsPrivate)),
        Create("fallback_image_url", ["fiu"], $"a URL in {Base64}",
            "URL of the image to return if the source image cannot be fetched or processed.",
            ReadFallback, mayBeEmpty: true),
        Create("bypass_cache", ["bc"], BooleanSyntax,
            "Bypasses the result cache for both reads and writes. Default: false.",
            (ref d, ref a) => a.ReadBoolean(ref d.BypassesCache)),
        Create("cache_tags", ["ct"], "a colon-separated list of tags",
            "Tags that can be used to purge the result from the cache.",
            ReadCacheTags),
        Create("hashsum", ["hs"],
            "none or ALGORITHM:HASH, where ALGORITHM is md5, sha1, sha256 or sha512 and HASH is hexadecimal",
            "Expected checksum of the source file. If the checksum differs, the request fails with 422.", ReadHash),
    ];

    private static UrlOption[] CreateLimitOptions() =>
    [
        CreateLimitOption("max_src_resolution", "msr", MegapixelSyntax,
            "Maximum resolution of the source image, in megapixels.",
            (ref d, ref a) => ReadMegapixels(ref d.PixelsMax, ref a)),
        CreateLimitOption("max_src_file_size", "msfs", "a non-negative integer, where 0 selects the server's limit",
            "Maximum size of the source file, in bytes.",
            (ref d, ref a) => a.ReadInteger(ref d.SourceBytesMax, 0, int.MaxValue)),
        CreateLimitOption("max_animation_frames", "maf", "an integer of 1 or more",
            "Maximum number of animation frames to keep.",
            SetInteger(1, int.MaxValue, (t, v) => t with { FramesMax = Math.Min(v, TransformValues.FramesMax) })),
        CreateLimitOption("max_animation_frame_resolution", "mafr", MegapixelSyntax,
            "Maximum resolution of each animation frame, in megapixels. For animations, this option replaces "
            + "max_src_resolution, which limits the total of all frames.",
            (ref d, ref a) => ReadMegapixels(ref d.FramePixelsMax, ref a)),
    ];

    private static UrlOption CreateLimitOption(
        string name, string shortName, string arguments, string description, ReadOption read) =>
        Create(name, [shortName], arguments, description, read,
            "Can lower the server's limit but cannot raise it. Requires Pictures:Url:AllowLimits=true.") with
        {
            IsLimit = true,
        };

    private static bool ReadMegapixels(ref double pixels, ref OptionArguments arguments)
    {
        var millions = pixels / 1e6;
        var read = arguments.ReadNumber(ref millions, 0, 1_000);
        pixels = millions * 1e6;
        return read;
    }

    private static bool ReadHash(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var name = arguments.ReadNext();
        draft.Hash = null;
        if (name is "none")
        {
            // The hash argument is ignored when the algorithm is "none".
            arguments.ReadNext();
            return true;
        }
        draft.Hash = SourceHash.Parse(name, arguments.ReadNext());
        return draft.Hash is not null;
    }

    private static UrlOption[] CreateUnsupportedOptions() => CreateUnsupported(
        ("style", ["st"], "Custom styles for SVG images are not supported."),
        ("color_profile", ["cp", "icc"], "The output uses sRGB or the color profile of the source image."),
        ("draw_detections", ["dd"], "An info URL with detect_objects lists the faces."),
        ("video_thumbnail_tile", ["vtt"], OneFrame),
        ("video_thumbnail_animation", ["vta"], OneFrame));

    private static bool ReadCacheBuster(ref UrlDraft draft, ref OptionArguments arguments)
    {
        draft.CacheBuster = arguments.ReadNext().ToString();
        return true;
    }

    private static bool ReadSkipFormats(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var formats = new List<ImageFormat>();
        while (!arguments.IsAtEnd)
        {
            var name = arguments.ReadNext();
            if (name.IsEmpty) continue;
            if (ImageFormats.ParseResult(name) is not { } format) return false;
            if (!formats.Contains(format)) formats.Add(format);
        }
        draft.SkipFormats = formats;
        return true;
    }

    private static bool ReadExpires(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var read = long.TryParse(
            arguments.ReadNext(), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        if (!read || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds()) return false;
        draft.ExpiresAt = seconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(seconds);
        return true;
    }

    private static bool ReadFileName(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var text = arguments.ReadNext();
        var isEncoded = false;
        arguments.ReadBoolean(ref isEncoded);
        draft.FileName = text.IsEmpty ? null
            : isEncoded ? SourceDecoder.FromBase64(text)
            : PercentEncoding.Decode(text);
        return text.IsEmpty || draft.FileName is { } name && !name.Any(char.IsControl);
    }

    private static bool ReadFallback(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var text = arguments.ReadNext();
        draft.FallbackSource = text.IsEmpty ? null : SourceDecoder.FromBase64(text);
        return text.IsEmpty || draft.FallbackSource is not null;
    }

    private static bool ReadCacheTags(ref UrlDraft draft, ref OptionArguments arguments)
    {
        var tags = new List<string>();
        while (!arguments.IsAtEnd)
        {
            var tag = PercentEncoding.Decode(arguments.ReadNext());
            if (string.IsNullOrEmpty(tag)) return false;
            tags.Add(tag);
        }
        draft.CacheTags = tags;
        return true;
    }
}
