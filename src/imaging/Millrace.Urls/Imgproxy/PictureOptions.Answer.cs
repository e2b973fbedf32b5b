using System.Globalization;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Transforms;
using static Millrace.Urls.Imgproxy.PictureOption;

namespace Millrace.Urls.Imgproxy;

public static partial class PictureOptions
{
    private const string Base64 = "URL-safe base64";
    private const string Millionth = "a number from 0 to 1000, 0 for the server's limit";
    private const string NeedsModel = "Needs a trained model: 404.";
    private const string NoVideo = "Millrace reads no videos.";

    private static PictureOption[] Answer() =>
    [
        Of("skip_processing", ["skp", "sp"], "formats, with colons between them",
            "Sources of these formats are answered as they are, where the result would have the same format.", Skip),
        Of("raw", [], Switch, "Whether the source is answered as it is.", (ref d, ref a) => a.Switch(ref d.IsRaw)),
        Of("cachebuster", ["cb"], "any text", "Changes nothing but the URL.",
            Text, mayBeEmpty: true),
        Of("expires", ["exp"], "a Unix time in seconds", "When the URL ends.", Expires),
        Of("filename", ["fn"], $"a name, percent-encoded, or NAME:1 in {Base64}",
            "Name that the picture is saved under, without extension.", FileName, mayBeEmpty: true),
        Of("return_attachment", ["att"], Switch, "Whether browsers save the picture.",
            (ref d, ref a) => a.Switch(ref d.IsAttachment)),
        Of("fallback_image_url", ["fiu"], $"a URL in {Base64}", "The picture that is shown where this one cannot be.",
            Fallback, mayBeEmpty: true),
        Of("bypass_cache", ["bc"], Switch, "Whether the result cache is passed by.",
            (ref d, ref a) => a.Switch(ref d.BypassesCache)),
        Of("cache_tags", ["ct"], "names, with colons between them", "Names by which the result can be purged.",
            Tags),
        Of("hashsum", ["hs"], "none, or md5, sha1, sha256 or sha512 and the hash in hex digits, with a colon between",
            "Refuses a source whose bytes have another hash.", Hash),
    ];

    private static PictureOption[] Limits() =>
    [
        Limit("max_src_resolution", "msr", Millionth, "Most million pixels of the source.",
            (ref d, ref a) => Millions(ref d.PixelsMax, ref a)),
        Limit("max_src_file_size", "msfs", "a whole number, 0 for the server's limit", "Most bytes of the source.",
            (ref d, ref a) => a.Whole(ref d.SourceBytesMax, 0, int.MaxValue)),
        Limit("max_animation_frames", "maf", "a whole number from 1 on", "Most frames that are kept of an animation.",
            (ref d, ref a) =>
        {
            var frames = 0;
            if (!a.Whole(ref frames, 1, int.MaxValue)) return false;
            d.FramesMax = Math.Min(frames, TransformValues.FramesMax);
            return true;
        }),
        Limit("max_animation_frame_resolution", "mafr", Millionth, "Most million pixels of a frame of an animation, in "
            + "place of max_src_resolution for all of them.",
            (ref d, ref a) => Millions(ref d.FramePixelsMax, ref a)),
    ];

    private static PictureOption Limit(
        string name, string shortName, string arguments, string description, ReadOption read) =>
        Of(name, [shortName], arguments, description, read,
            "Lowers the server's limit and never raises it. Only where Pictures:Url:AllowLimits is true.") with
        {
            IsLimit = true,
        };

    private static bool Millions(ref double pixels, ref OptionArguments arguments)
    {
        var millions = pixels / 1e6;
        var read = arguments.Number(ref millions, 0, 1_000);
        pixels = millions * 1e6;
        return read;
    }

    private static bool Hash(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var name = arguments.Take();
        draft.Hash = null;
        if (name is "none")
        {
            // What stands behind it has no meaning.
            arguments.Take();
            return true;
        }
        draft.Hash = SourceHash.Parse(name, arguments.Take());
        return draft.Hash is not null;
    }

    private static PictureOption[] NotServed() => Unserved(
        ("style", ["st"], "Drawings are shown as they are."),
        ("color_profile", ["cp", "icc"], "Results are in sRGB, or in the source's own profile."),
        ("blur_detections", ["bd"], NeedsModel),
        ("draw_detections", ["dd"], NeedsModel),
        ("objects_position", ["obj_pos", "op"], NeedsModel),
        ("crop_objects", ["c_obj"], NeedsModel),
        ("video_thumbnail_second", ["vts"], NoVideo),
        ("video_thumbnail_keyframes", ["vtk"], NoVideo),
        ("video_thumbnail_tile", ["vtt"], NoVideo),
        ("video_thumbnail_animation", ["vta"], NoVideo));

    private static bool Text(ref PictureDraft draft, ref OptionArguments arguments)
    {
        arguments.Take();
        return true;
    }

    private static bool Skip(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var formats = new List<ImageFormat>();
        while (!arguments.IsAtEnd)
        {
            ImageFormat? format = null;
            if (!arguments.Format(ref format)) return false;
            if (format is not null && !formats.Contains(format.Value)) formats.Add(format.Value);
        }
        draft.SkipFormats = formats;
        return true;
    }

    private static bool Expires(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var read = long.TryParse(arguments.Take(), NumberStyles.None, CultureInfo.InvariantCulture, out var seconds);
        if (!read || seconds > DateTimeOffset.MaxValue.ToUnixTimeSeconds()) return false;
        draft.ExpiresAt = DateTimeOffset.FromUnixTimeSeconds(seconds);
        return true;
    }

    private static bool FileName(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var text = arguments.Take();
        var isEncoded = false;
        arguments.Switch(ref isEncoded);
        draft.FileName = text.IsEmpty ? null : isEncoded ? SourceText.FromBase64(text) : SourceText.Unescape(text);
        return text.IsEmpty || draft.FileName is { } name && !name.Any(char.IsControl);
    }

    private static bool Fallback(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var text = arguments.Take();
        draft.FallbackSource = text.IsEmpty ? null : SourceText.FromBase64(text);
        return text.IsEmpty || draft.FallbackSource is not null;
    }

    private static bool Tags(ref PictureDraft draft, ref OptionArguments arguments)
    {
        var tags = new List<string>();
        while (!arguments.IsAtEnd)
        {
            var tag = SourceText.Unescape(arguments.Take());
            if (string.IsNullOrEmpty(tag)) return false;
            tags.Add(tag);
        }
        draft.CacheTags = tags;
        return true;
    }
}
