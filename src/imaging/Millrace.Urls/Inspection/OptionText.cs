using System.Text.RegularExpressions;
using Millrace.Urls.Imgproxy;

namespace Millrace.Urls.Inspection;

/// <summary>Names the values of a valid imgproxy option, with the names from the option's syntax.</summary>
internal static partial class OptionText
{
    private static readonly Dictionary<string, string> Positions = new(StringComparer.Ordinal)
    {
        ["no"] = "top",
        ["so"] = "bottom",
        ["ea"] = "right",
        ["we"] = "left",
        ["noea"] = "top right",
        ["nowe"] = "top left",
        ["soea"] = "bottom right",
        ["sowe"] = "bottom left",
        ["ce"] = "center",
        ["sm"] = "the most interesting part",
        ["obj"] = "detected",
        ["fp"] = "focus point",
        ["re"] = "repeated",
    };

    private static readonly string[] Flags =
    [
        "enlarge", "extend", "horizontal", "vertical", "equal hor", "equal ver", "keep alpha", "progressive",
        "no subsample", "trellis quant", "overshoot deringing", "optimize scans", "interlaced", "quantize",
    ];

    /// <summary>Returns a text such as <c>resize: type fill, width 300, height 200</c>.</summary>
    public static string Describe(UrlOption option, string[] values)
    {
        var name = option.Name.Replace('_', ' ');
        if (name == "cachebuster") return $"version: {string.Join(':', values)}; caches keep each version separately";
        var labels = ArgumentNames().Match(option.Arguments).Value.ToLowerInvariant().Replace('_', ' ').Split(':');
        var text = option.Arguments.StartsWith("1, t or true", StringComparison.Ordinal) ? DescribeFlag(values[0])
            : labels.Length == 1 ? DescribeValue(name, values)
            : string.Join(", ", Label(labels, values));
        return $"{name}: {(text.Length > 0 ? text : "default")}";
    }

    // The last argument can be a position, which has several values.
    private static IEnumerable<string> Label(string[] labels, string[] values) => labels.Take(values.Length)
        .Select((label, at) => (Label: label, Values: at == labels.Length - 1 ? values[at..] : [values[at]]))
        .Where(each => each.Values[0].Length > 0)
        .Select(each => $"{each.Label} {DescribeValue(each.Label, each.Values)}");

    private static string DescribeValue(string label, string[] values) => label switch
    {
        _ when Flags.Contains(label) => DescribeFlag(values[0]),
        "width" or "height" when values is ["0"] => "automatic",
        "gravity" or "extend gravity" or "position" => DescribePosition(values),
        _ => string.Join(", ", values),
    };

    private static string DescribePosition(string[] values) => Positions.GetValueOrDefault(values[0], values[0])
        + (values.Length > 1 ? $" ({string.Join(", ", values[1..])})" : "");

    private static string DescribeFlag(string value) => OptionArguments.IsTrue(value) ? "on" : "off";

    [GeneratedRegex("^[A-Z_]{2,}(:[A-Z_]+)+")]
    private static partial Regex ArgumentNames();
}
