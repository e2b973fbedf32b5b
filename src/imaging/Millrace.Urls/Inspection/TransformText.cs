using Millrace.Imaging.Transforms;
using Millrace.Urls.Cloudflare;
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
        ("padding", $"Adds {Value} pixels of padding."),
        ("background", $"Uses the background color {Value}."),
        ("watermark", "Adds a watermark."),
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
    private static IEnumerable<string> DescribeLayout(ISourceLayout? layout)
    {
        if (layout is CloudflareLayout cloudflare && cloudflare.Trims()) yield return "Cuts off edges of the source.";
        if (layout is not ThumborLayout thumbor) yield break;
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
        ("gravity", [var x, var y]) => $"the point {x} from the left and {y} from the top",
        ("gravity", [var name, var x, var y]) => $"{DescribePosition(name)}, offset by {x}, {y}",
        ("gravity", _) => DescribePosition(value),
        ("metadata", _) => value == "copyright" ? "the copyright notice" : "the metadata",
        _ => value,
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
