using Millrace.Imaging.Transforms;
using Millrace.Urls.Cloudflare;
using Millrace.Urls.ImageSharp;
using Millrace.Urls.Imgix;
using Millrace.Urls.Thumbor;

namespace Millrace.Urls.Inspection;

/// <summary>Says in sentences what a URL does to its image.</summary>
internal static class TransformText
{
    private const string Value = "{value}";

    private static readonly (string Parameter, string Sentence)[] BeforeResizing =
    [
        ("video-second", $"Uses the frame at {Value} s of a video."),
        ("trim", "Removes a uniform border."),
        ("crop", $"Cuts out an area of {Value}."),
        ("crop-ratio", $"Gives that area an aspect ratio of {Value}."),
        ("crop-gravity", $"Takes that area from {Value}."),
        ("rotate", $"Rotates the image by {Value}° clockwise."),
        ("flip", $"Mirrors the image ({Value})."),
    ];

    private static readonly (string Parameter, string Sentence)[] AfterResizing =
    [
        ("gravity", $"Aligns to {Value}."),
        ("density", $"Multiplies the size by {Value}."),
        ("enlarge", "Enlarges a smaller image."),
        ("blur", $"Blurs with a strength of {Value}."),
        ("blur-faces", "Blurs faces."),
        ("sharpen", $"Sharpens with a strength of {Value}."),
        ("pixelate", $"Pixelates in blocks of {Value} pixels."),
        ("grayscale", "Removes the colors."),
        ("extend", "Pads a smaller image to the requested size."),
        ("extend-ratio", "Pads the image to the requested aspect ratio."),
        ("extend-gravity", $"Aligns the image in its padding to {Value}."),
        ("padding", $"Adds {Value} pixels of padding."),
        ("background", $"Uses the background color {Value}."),
        ("watermark", "Adds a watermark."),
        ("watermark-gravity", $"Places the watermark at {Value}."),
        ("quality", $"Encodes at quality {Value}."),
        ("max-bytes", $"Lowers the quality to stay within {Value} bytes."),
        ("metadata", $"Keeps {Value}."),
    ];

    // The size has its own sentence and the format its own part. Centering only selects a dialect's rounding.
    private static readonly string[] Omitted = ["width", "height", "fit", "format", "centering"];

    public static string Describe(ImageUrl url)
    {
        var transform = url.GetKnownTransform();
        var values = transform.ToString().Split('&', StringSplitOptions.RemoveEmptyEntries)
            .Select(pair => pair.Split('=', 2)).ExceptBy(Omitted, pair => pair[0])
            .ToDictionary(pair => pair[0], pair => Uri.UnescapeDataString(pair[1]));
        List<string> sentences = [.. DescribeLayout(url.Layout), .. Take(BeforeResizing, values)];
        if ((transform.Width ?? transform.Height) is not null) sentences.Add(DescribeSize(transform, url.Layout));
        sentences.AddRange(Take(AfterResizing, values));
        if (values.Count > 0)
            sentences.Add($"Sets {string.Join(", ", values.Select(each => $"{each.Key} to {each.Value}"))}.");
        if (url.Layout is not null) sentences.Add("The exact size and crop area depend on the source image.");
        return sentences.Count > 0 ? string.Join(' ', sentences) : "Keeps the size and the content of the image.";
    }

    private static IEnumerable<string> Take((string, string)[] sentences, Dictionary<string, string> values)
    {
        foreach (var (parameter, sentence) in sentences)
        {
            if (values.Remove(parameter, out var value))
                yield return sentence.Replace(Value, DescribeValue(parameter, value), StringComparison.Ordinal);
        }
    }

    // These options reach the transform only when the size of the source is known.
    private static IEnumerable<string> DescribeLayout(ISourceLayout? layout) => layout switch
    {
        CloudflareLayout cloudflare when cloudflare.Trims() => ["Cuts off edges of the source."],
        ImageSharpLayout { Crop: { } crop } sharp => [Describe(crop, sharp.CropsLast ? "result" : "source")],
        ImgixLayout imgix => Describe(imgix),
        ThumborLayout thumbor => Describe(thumbor),
        _ => [],
    };

    private static string Describe(CropMargins crop, string image) =>
        $"Cuts {crop.Left:0.#%}, {crop.Top:0.#%}, {crop.Right:0.#%} and {crop.Bottom:0.#%} off the left, top, right "
        + $"and bottom of the {image}.";

    private static IEnumerable<string> Describe(ImgixLayout imgix)
    {
        if (imgix.Area is { } area) yield return $"Cuts out an area of {area.Width} × {area.Height}.";
        if (imgix.Zoom > 1) yield return $"Zooms in on the focal point by {imgix.Zoom}.";
        if (imgix.Width is > 0 and <= 1) yield return $"Requests {imgix.Width:0.#%} of the source's width.";
        if (imgix.Height is > 0 and <= 1) yield return $"Requests {imgix.Height:0.#%} of the source's height.";
        if (imgix.Ratio is { } ratio) yield return $"Gives the result an aspect ratio of {ratio:0.##}.";
    }

    private static IEnumerable<string> Describe(ThumborLayout thumbor)
    {
        if (thumbor.Crop is { } box)
            yield return $"Cuts out the area from {box.Left}, {box.Top} to {box.Right}, {box.Bottom}.";
        if (thumbor.Focals.Boxes.Count > 0) yield return "Keeps the focal areas in view.";
        if (thumbor.Proportion != 1) yield return $"Multiplies the size by {thumbor.Proportion}.";
    }

    private static string DescribeSize(Transform transform, ISourceLayout? layout)
    {
        var size = transform.Height is null ? $"a width of {transform.Width} pixels"
            : transform.Width is null ? $"a height of {transform.Height} pixels"
            : $"{transform.Width} × {transform.Height} pixels";
        if (layout is ThumborLayout { Mode: ThumborFit.Outside }) return $"Scales the image to cover {size}.";
        if (layout is ImageSharpLayout { Mode: ImageSharpMode.Min })
            return $"Reduces the image until one side reaches {size}.";
        return transform.Fit switch
        {
            Fit.Cover or Fit.CoverDown => $"Scales and crops the image to fill {size}.",
            Fit.Contain => $"Scales and pads the image to {size}.",
            Fit.Fill or Fit.Stretch => $"Stretches the image to {size}.",
            Fit.Auto => $"Scales the image to {size}, and crops it if it has the same orientation.",
            _ => $"Scales the image to fit within {size}.",
        };
    }

    private static string DescribeValue(string parameter, string value) => (parameter, value.Split(',')) switch
    {
        ("crop", [var width, var height]) => $"{width} × {height}",
        ("crop", [var x, var y, var width, var height]) => $"{width} × {height} at {x}, {y}",
        (_, var parts) when parameter.EndsWith("gravity", StringComparison.Ordinal) => DescribeGravity(parts),
        ("metadata", _) => value == "copyright" ? "the copyright notice" : "the metadata",
        _ => value,
    };

    private static string DescribeGravity(string[] parts) => parts switch
    {
        [var x, var y] => $"the point {x} from the left and {y} from the top",
        [var name, var x, var y] => $"{DescribePosition(name)}, offset by {x}, {y}",
        [var left, var top, var x, var y] => $"{DescribeGravity([left, top])}, offset by {x}, {y}",
        _ => DescribePosition(parts[0]),
    };

    private static string DescribePosition(string name) => "the " + string.Join(' ', name.Split('-').Select(
        word => word switch
        {
            "north" => "top",
            "south" => "bottom",
            "east" => "right",
            "west" => "left",
            "smart" => "most interesting part",
            "face" => "faces",
            _ => word,
        }));
}
