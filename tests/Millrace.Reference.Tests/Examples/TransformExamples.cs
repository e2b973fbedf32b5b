using static Millrace.Reference.Tests.Examples.ExampleSources;

namespace Millrace.Reference.Tests.Examples;

/// <summary>The examples of the transform parameters, keyed by parameter name.</summary>
internal static class TransformExamples
{
    public static Dictionary<string, Example[]> WithImage { get; } = new()
    {
        ["width"] = [new("width=240")],
        ["height"] = [new("height=100")],
        ["fit"] =
        [
            new("width=160&height=160&fit=inside", "`inside`: the whole image fits within the target size."),
            new("width=160&height=160&fit=scale-down",
                "`scale-down`: like `inside`, but never enlarges, and rejects `enlarge=true`.", Small),
            new("width=160&height=160&fit=cover",
                "`cover`: the image covers the target size, and the excess is cropped."),
            new("width=160&height=160&fit=cover",
                "`cover` does not enlarge a small image unless `enlarge=true`.", Small),
            new("width=160&height=160&fit=outside", "`outside`: like `cover`, but nothing is cropped."),
            new("width=160&height=160&fit=cover-down",
                "`cover-down`: a small image is cropped to the target aspect ratio.", Small),
            new("width=160&height=160&fit=contain&background=48c",
                "`contain`: like `inside`, but the canvas has the target size."),
            new("width=160&height=160&fit=fill", "`fill`: the image is stretched to the target size."),
            new("width=160&height=160&fit=fill", "`fill` limits each dimension to that of a small image.", Small),
            new("width=160&height=160&fit=stretch",
                "`stretch`: like `fill`, but if the image is too small, the target size is reduced proportionally "
                + "(here to 80×80) and the image is stretched to that size.", Small),
            new("width=240&height=100&fit=auto",
                "`auto` acts as `cover` here, because the image and the target are both landscape."),
            new("width=160&height=200&fit=auto", "`auto` acts as `inside` here, because the orientations differ."),
        ],
        ["min-width"] = [new("height=60&min-width=180", "A height of 60 alone would give a width of 90.")],
        ["min-height"] = [new("width=120&min-height=140", "A width of 120 alone would give a height of 80.")],
        ["side-limit"] = [new("side-limit=150")],
        ["zoom"] = [new("width=120&zoom=2,1")],
        ["density"] = [new("width=120&density=2")],
        ["enlarge"] = [new("width=240", "Without the parameter.", Small), new("width=240&enlarge=true", Source: Small)],
        ["dpr"] = [new("width=120&dpr=2")],
        ["extend"] = [new("width=200&height=140&extend=true&background=48c", Source: Small)],
        ["extend-ratio"] = [new("width=200&height=200&extend-ratio=true&background=48c", Source: Small)],
        ["extend-gravity"] =
        [
            new("width=200&height=140&extend=true&extend-gravity=south-east&background=48c", Source: Small),
        ],
        ["resampling"] =
        [
            new("crop=40,30&width=200&enlarge=true&resampling=nearest", Source: Small),
            new("crop=40,30&width=200&enlarge=true&resampling=lanczos3", Source: Small),
        ],
        ["page"] = [new("page=1&animation=first", Source: Animated)],
        ["pages"] = [new("pages=3&animation=first", Source: Animated)],
        ["crop"] = [new("crop=30,70,200,160")],
        ["crop-ratio"] = [new("crop=240,160&crop-ratio=1")],
        ["crop-gravity"] = [new("crop=200,140&crop-gravity=west")],
        ["gravity"] =
        [
            new("crop=200,140&gravity=center", "`center`: the middle of the image."),
            new("crop=200,140&gravity=north", "`north`: top edge."),
            new("crop=200,140&gravity=south", "`south`: bottom edge."),
            new("crop=200,140&gravity=east", "`east`: right edge."),
            new("crop=200,140&gravity=west", "`west`: left edge."),
            new("crop=200,140&gravity=north-west", "`north-west`: top left corner."),
            new("crop=200,140&gravity=north-east", "`north-east`: top right corner."),
            new("crop=200,140&gravity=south-west", "`south-west`: bottom left corner."),
            new("crop=200,140&gravity=south-east", "`south-east`: bottom right corner."),
            new("crop=200,140&gravity=north-west,60,90", "Offsets move the area away from the chosen edges."),
            new("crop=200,140&gravity=65%25,35%25", "The area is centered on the focus point `65%,35%`."),
            new("crop=200,140&gravity=smart", "`smart`: the most interesting region is detected."),
            new("crop=200,140&gravity=face", "`face`: the largest face, and the others that fit.", People),
        ],
        ["face-crop"] = [new("width=120&height=120&fit=cover&face-crop=2", Source: People)],
        ["face-position"] = [new("crop=200,140&gravity=face&face-position=west", Source: People)],
        ["face-zoom"] =
        [
            new("width=120&height=120&fit=cover&gravity=face", "Without the parameter.", People),
            new("width=120&height=120&fit=cover&gravity=face&face-zoom=0.9", Source: People),
        ],
        ["auto-orient"] =
        [
            new("height=160&auto-orient=true", Source: Sideways),
            new("height=160&auto-orient=false", Source: Sideways),
        ],
        ["rotate"] = [new("height=180&rotate=90"), new("height=180&rotate=15&background=fc0")],
        ["flip"] = [new("width=240&flip=horizontal")],
        ["trim"] =
        [
            new("format=webp", "Without the parameter.", Bordered),
            new("trim=10&format=webp", Source: Bordered),
        ],
        ["trim-color"] =
        [
            new("trim=10&trim-color=c0c0c0&format=webp", "The border has this color.", Bordered),
            new("trim=10&trim-color=000000&format=webp", "The border has another color, so it remains.", Bordered),
        ],
        ["trim-margin"] = [new("trim=10&trim-margin=6&format=webp", Source: Bordered)],
        ["trim-equal"] = [new("trim=10&trim-equal=horizontal&format=webp", Source: Bordered)],
        ["padding"] = [new("width=180&padding=10,30,10,30&background=48c")],
        ["background"] = [new("width=180&padding=20&background=fc0")],
        ["fill"] =
            [new("width=240&height=240&fit=contain&fill=blur"), new("width=240&height=240&fit=contain&fill=auto")],
        ["corners"] = [new("width=240&corners=24"), new("width=180&height=180&fit=cover&corners=50%25")],
        ["blur"] = [new("width=240&blur=3")],
        ["sharpen"] = [new("width=240&sharpen=3")],
        ["pixelate"] = [new("width=240&pixelate=10")],
        ["grayscale"] = [new("width=240&grayscale=true")],
        ["unsharp"] = [new("width=240&unsharp=8,12")],
        ["blur-areas"] = [new("width=240&blur-areas=10,0.5,0.15,0.35,0.55")],
        ["blur-faces"] = [new("width=240&blur-faces=6", Source: People)],
        ["progressive-blur"] = [new("width=240&progressive-blur=8,right,0.3,0.7")],
        ["brightness"] = [new("width=240&brightness=70")],
        ["contrast"] = [new("width=240&contrast=1.8")],
        ["saturation"] = [new("width=240&saturation=2")],
        ["hue"] = [new("width=240&hue=90")],
        ["rgb"] = [new("width=240&rgb=40,0,-40")],
        ["invert"] = [new("width=240&invert=true")],
        ["monochrome"] = [new("width=240&monochrome=1,b38b5d")],
        ["duotone"] = [new("width=240&duotone=1,000060,ffe080")],
        ["colorize"] = [new("width=240&colorize=0.4,ff0000")],
        ["gradient"] = [new("width=240&gradient=0.9,000000,down,0.3,1")],
        ["watermark"] =
        [
            new("width=240&watermark=upload"),
            new("width=240&watermark=text:Millrace&watermark-scale=60"),
        ],
        ["watermark-gravity"] = [new("width=240&watermark=upload&watermark-gravity=south-east")],
        ["watermark-opacity"] = [new("width=240&watermark=upload&watermark-opacity=40")],
        ["watermark-scale"] = [new("width=240&watermark=upload&watermark-scale=70")],
        ["watermark-margin"] = [new("width=240&watermark=upload&watermark-gravity=south-east&watermark-margin=20")],
        ["watermark-size"] = [new("width=240&watermark=upload&watermark-size=150,0")],
        ["watermark-tiles"] = [new("width=240&watermark=upload&watermark-tiles=10,10")],
        ["watermark-repeat"] = [new("width=240&watermark=upload&watermark-repeat=horizontal")],
        ["watermark-rotate"] = [new("width=240&watermark=upload&watermark-rotate=45")],
        ["watermark-shadow"] = [new("width=240&watermark=upload&watermark-shadow=4")],
        ["watermark-wrap"] = [new("width=240&watermark=text:Two%20parrots%20on%20a%20branch&watermark-wrap=50%25")],
        ["format"] = [new("width=240&format=jpeg")],
        ["quality"] = [new("width=240&quality=5")],
        ["max-bytes"] = [new("width=240&max-bytes=2500")],
        ["auto-quality"] = [new("width=240&auto-quality=size,2500,1,80")],
        ["animation"] = [new("animation=keep", Source: Animated), new("animation=first", Source: Animated)],
        ["frames"] = [new("frames=2", Source: Animated)],
        ["on-damage"] = [new("width=240&on-damage=keep", Source: Truncated)],
        ["colors"] = [new("width=240&format=png&colors=4")],
    };

    /// <summary>The parameters that have no visible effect on the example sources.</summary>
    public static Dictionary<string, string> WithoutImage { get; } = new()
    {
        ["thumbnail"] = "thumbnail=true",
        ["video-second"] = "video-second=12.5",
        ["video-keyframe"] = "video-second=12.5&video-keyframe=true",
        ["hdr"] = "hdr=keep",
        ["centering"] = "crop=200,140&centering=imgproxy",
        ["trim-denoise"] = "trim=10&trim-denoise=true",
        ["trim-animations"] = "trim=10&trim-animations=false",
        ["dpi"] = "dpi=300",
        ["progressive"] = "format=jpeg&progressive=true",
        ["lossless"] = "format=webp&lossless=true",
        ["effort"] = "format=webp&effort=6",
        ["metadata"] = "metadata=copyright",
        ["color"] = "color=keep",
        ["palette"] = "format=png&palette=false",
        ["or-format"] = "format=jpeg&or-format=png,webp",
        ["or-source"] = "format=webp&or-source=true",
        ["depth"] = "format=png&depth=keep",
        ["near-lossless"] = "format=webp&near-lossless=true",
        ["subsampling"] = "format=jpeg&subsampling=off",
        ["trellis"] = "format=jpeg&trellis=true",
        ["deringing"] = "format=jpeg&deringing=true",
        ["optimize-scans"] = "format=jpeg&progressive=true&optimize-scans=true",
        ["quant-table"] = "format=jpeg&quant-table=3",
    };
}
