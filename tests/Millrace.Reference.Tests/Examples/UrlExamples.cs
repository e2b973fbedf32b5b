using static Millrace.Reference.Tests.Examples.ExampleSources;

namespace Millrace.Reference.Tests.Examples;

/// <summary>The examples of the URL options, keyed by option name.</summary>
internal static class UrlExamples
{
    public const string PresetName = "avatar";
    public const string PresetOptions = "rs:fill:120:120/g:ea";

    public static Dictionary<string, Example[]> WithImage { get; } = new()
    {
        ["resize"] = [new("rs:fill:160:160")],
        ["size"] = [new("s:160:160")],
        ["resizing_type"] =
        [
            new("rt:fit/s:160:160", "`fit`: the whole image fits within the size."),
            new("rt:fill/s:160:160", "`fill`: the image covers the size, and the excess is cropped."),
            new("rt:fill/s:160:160",
                "`fill` does not enlarge a small image, so the result can have another aspect ratio.", Small),
            new("rt:fill-down/s:160:160",
                "`fill-down`: a small image is cropped to the requested aspect ratio.", Small),
            new("rt:force/s:160:160", "`force`: the image is stretched to the size."),
            new("rt:auto/s:240:100", "`auto` acts as `fill` here, because the image and the size are both landscape."),
            new("rt:auto/s:160:200", "`auto` acts as `fit` here, because the orientations differ."),
        ],
        ["resizing_algorithm"] =
        [
            new("c:40:30/w:200/el:1/ra:nearest", Source: Small),
            new("c:40:30/w:200/el:1/ra:lanczos3", Source: Small),
        ],
        ["width"] = [new("w:240")],
        ["height"] = [new("h:100")],
        ["min-width"] = [new("h:60/mw:180", "A height of 60 alone would give a width of 90.")],
        ["min-height"] = [new("w:120/mh:140", "A width of 120 alone would give a height of 80.")],
        ["max_result_dimension"] = [new("mrd:150")],
        ["zoom"] = [new("w:120/z:2:1")],
        ["dpr"] = [new("w:120/dpr:2")],
        ["enlarge"] = [new("w:240", "Without the option.", Small), new("w:240/el:1", Source: Small)],
        ["extend"] = [new("s:200:140/ex:1:soea/bg:48c", Source: Small)],
        ["extend_aspect_ratio"] = [new("s:200:200/exar:1/bg:48c", Source: Small)],
        ["page"] = [new("pg:1/da:1", Source: Animated)],
        ["pages"] = [new("pgs:3/da:1", Source: Animated)],
        ["gravity"] =
        [
            new("c:200:140/g:ce", "`ce`: center."),
            new("c:200:140/g:no", "`no`: top edge."),
            new("c:200:140/g:so", "`so`: bottom edge."),
            new("c:200:140/g:ea", "`ea`: right edge."),
            new("c:200:140/g:we", "`we`: left edge."),
            new("c:200:140/g:nowe", "`nowe`: top left corner."),
            new("c:200:140/g:noea", "`noea`: top right corner."),
            new("c:200:140/g:sowe", "`sowe`: bottom left corner."),
            new("c:200:140/g:soea", "`soea`: bottom right corner."),
            new("c:200:140/g:nowe:60:90", "Offsets move the area away from the chosen edges."),
            new("c:200:140/g:fp:0.65:0.35", "`fp`: the area is centered on a focus point."),
            new("c:200:140/g:sm", "`sm`: the most interesting region is detected."),
            new("c:200:140/g:obj:face", "`obj:face`: the largest face, and the others that fit.", People),
        ],
        ["crop"] = [new("c:200:160:nowe:30:70")],
        ["crop_aspect_ratio"] = [new("c:240:160/car:1")],
        ["trim"] = [new("f:webp", "Without the option.", Bordered), new("t:10/f:webp", Source: Bordered)],
        ["padding"] = [new("w:180/pd:10:30/bg:48c")],
        ["auto_rotate"] = [new("h:160/ar:1", Source: Sideways), new("h:160/ar:0", Source: Sideways)],
        ["rotate"] = [new("h:180/rot:90")],
        ["flip"] = [new("w:240/fl:1:0")],
        ["background"] = [new("w:180/pd:20/bg:fc0")],
        ["background_alpha"] = [new("w:180/pd:20/bg:fc0/bga:0.3")],
        ["blur"] = [new("w:240/bl:3")],
        ["sharpen"] = [new("w:240/sh:3")],
        ["pixelate"] = [new("w:240/pix:10")],
        ["unsharp_masking"] = [new("w:240/ush:always:8:12")],
        ["crop_objects"] = [new("rs:fill:120:120/c_obj:2:face", Source: People)],
        ["objects_position"] = [new("c:200:140/g:obj:face/op:we", Source: People)],
        ["blur_detections"] = [new("w:240/bd:6:face", Source: People)],
        ["blur_areas"] = [new("w:240/ba:10:0.5:0.15:0.35:0.55")],
        ["progressive_blur"] = [new("w:240/pbl:8:right:0.3:0.7")],
        ["adjust"] = [new("w:240/a:30:1.3:0.4")],
        ["brightness"] = [new("w:240/br:70")],
        ["contrast"] = [new("w:240/co:1.8")],
        ["saturation"] = [new("w:240/sa:2")],
        ["monochrome"] = [new("w:240/mc:1:b38b5d")],
        ["duotone"] = [new("w:240/dt:1:000060:ffe080")],
        ["colorize"] = [new("w:240/col:0.4:f00")],
        ["gradient"] = [new("w:240/gr:0.9:000:down:0.3:1")],
        ["watermark"] = [new("w:240/wm:1:soea:10:10"), new("w:240/wm:0.5:re:10:10:0.15", "Tiled.")],
        ["watermark_url"] =
        [
            new("w:240/wm:1:soea:10:10:0.4/wmu:bG9jYWw6Ly8vc21hbGwud2VicA",
                "The argument encodes `local:///small.webp`."),
        ],
        ["watermark_text"] = [new("w:240/wm:1:so:0:10:0.6/wmt:TWlsbHJhY2U", "The argument encodes `Millrace`.")],
        ["watermark_size"] = [new("w:240/wm:1/wms:150:0")],
        ["watermark_rotate"] = [new("w:240/wm:1/wmr:45")],
        ["watermark_shadow"] = [new("w:240/wm:1/wmsh:4")],
        ["caption"] =
        [
            new(
                "w:240/wm:1:noea/cap:VHdvIHBhcnJvdHMgb24gYSBicmFuY2g:0.7:24:fff:sowe:8:8",
                "The first argument encodes `Two parrots on a branch`."),
        ],
        ["quality"] = [new("w:240/q:5")],
        ["format_quality"] = [new("w:240/fq:jpeg:8:webp:80/f:jpg")],
        ["max_bytes"] = [new("w:240/mb:2500")],
        ["format"] = [new("w:240/f:jpg")],
        ["disable_animation"] = [new("da:0", Source: Animated), new("da:1", Source: Animated)],
        ["autoquality"] = [new("w:240/aq:size:2500:1:80")],
        ["png_options"] = [new("w:240/pngo:0:1:4/f:png")],
        ["fallback_image_url"] =
        [
            new("fiu:bG9jYWw6Ly8vc21hbGwud2VicA",
                "The source does not exist. The argument encodes `local:///small.webp`.", "missing.webp"),
        ],
        ["max_animation_frames"] = [new("maf:2", Source: Animated)],
        ["preset"] = [new("pr:avatar", "With the preset `avatar=rs:fill:120:120/g:ea`.")],
    };

    /// <summary>The options that have no visible effect on the example sources.</summary>
    public static Dictionary<string, string> WithoutImage { get; } = new()
    {
        ["enforce_thumbnail"] = "eth:1",
        ["video_thumbnail_second"] = "vts:12.5",
        ["video_thumbnail_keyframes"] = "vts:12.5/vtk:1",
        ["dpi"] = "dpi:300",
        ["strip_metadata"] = "sm:0",
        ["keep_copyright"] = "kcr:0",
        ["strip_color_profile"] = "scp:0",
        ["preserve_hdr"] = "ph:1/f:avif",
        ["jpeg_options"] = "jpgo:1:1/f:jpg",
        ["webp_options"] = "webpo:lossless/f:webp",
        ["avif_options"] = "avifo:off/f:avif",
        ["skip_processing"] = "skp:gif:webp",
        ["raw"] = "raw:1",
        ["cachebuster"] = "cb:v2",
        ["expires"] = "exp:1893456000",
        ["filename"] = "fn:parrots",
        ["return_attachment"] = "att:1",
        ["private"] = "private:1",
        ["bypass_cache"] = "bc:1",
        ["cache_tags"] = "ct:product-17:summer",
        ["hashsum"] = "hs:md5:9e107d9d372bb6826bd81d3542a419d6",
        ["max_src_resolution"] = "msr:12.5",
        ["max_src_file_size"] = "msfs:5000000",
        ["max_animation_frame_resolution"] = "mafr:0.5",
    };

    /// <summary>The options of info URLs, which return JSON.</summary>
    public static Dictionary<string, string> Info { get; } = new()
    {
        ["size"] = "s:0",
        ["format"] = "f:0",
        ["dimensions"] = "d:0",
        ["exif"] = "exif:1:1",
        ["iptc"] = "iptc:0",
        ["xmp"] = "xmp:0",
        ["colorspace"] = "cs:1",
        ["bands"] = "b:1",
        ["sample_format"] = "sf:1",
        ["pages_number"] = "pn:1",
        ["page"] = "pg:1",
        ["alpha"] = "a:1:1",
        ["palette"] = "p:5",
        ["average"] = "avg:1",
        ["dominant_colors"] = "dc:1",
        ["blurhash"] = "bh:4:3",
        ["thumbhash"] = "th:1",
        ["detect_objects"] = "do:1",
        ["video_meta"] = "vm:0",
        ["video_thumbnail_second"] = "vts:12.5/bh:4:3",
        ["video_thumbnail_keyframes"] = "vtk:1/bh:4:3",
        ["calc_hashsums"] = "chs:md5:sha256",
        ["cachebuster"] = "cb:v2",
        ["private"] = "private:1",
        ["bypass_cache"] = "bc:1",
        ["cache_tags"] = "ct:product-17:summer",
        ["expires"] = "exp:1893456000",
    };
}
