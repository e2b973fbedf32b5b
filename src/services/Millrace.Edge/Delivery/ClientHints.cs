using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Urls;
using Millrace.Urls.Imgproxy;

namespace Millrace.Edge.Delivery;

/// <summary>
/// What a browser says of the place that a picture will have: its width in device pixels, and how many of them make one
/// of the page's. A URL that names these itself comes first.
/// </summary>
/// <param name="Width">Null: it does not say.</param>
/// <param name="Dpr">Null: it does not say.</param>
internal sealed record ClientHints(double? Width, double? Dpr)
{
    /// <summary>The headers that are read.</summary>
    public const string Names = "Sec-CH-DPR, Sec-CH-Width, DPR, Width";

    private const double DprMax = 8;

    // Of a URL that names neither, these change the size.
    private static readonly ClientHints ProbeHints = new(30, 3);

    /// <summary>Reads them; what is malformed counts as not there.</summary>
    public static ClientHints From(IHeaderDictionary headers) => new(
        ParseNumber(headers, "Sec-CH-Width", "Width", Imaging.Transforms.Transform.SideMax),
        ParseNumber(headers, "Sec-CH-DPR", "DPR", DprMax));

    /// <summary>Whether hints can decide on a URL's picture.</summary>
    public static bool AffectResult(string path, ImageUrlRules rules) =>
        ImageUrlReader.Read(path, ProbeHints.Apply(rules)).Url?.Transform
            != ImageUrlReader.Read(path, rules).Url?.Transform;

    /// <summary>The rules with these as defaults.</summary>
    public ImageUrlRules Apply(ImageUrlRules rules)
    {
        var options = new List<string>();
        if (rules.Defaults.Length > 0) options.Add(rules.Defaults);
        if (Dpr is { } dpr) options.Add(string.Create(CultureInfo.InvariantCulture, $"dpr:{dpr:0.###}"));
        if (Width is { } width)
        {
            var side = Math.Max(1, Math.Round(width / (Dpr ?? 1)));
            options.Add(string.Create(CultureInfo.InvariantCulture, $"w:{side}"));
        }
        return options.Count == 0 ? rules : rules with { Defaults = string.Join('/', options) };
    }

    private static double? ParseNumber(IHeaderDictionary headers, string name, string older, double max)
    {
        var text = headers[name].ToString() is { Length: > 0 } newer ? newer : headers[older].ToString();
        var isNumber = double.TryParse(
            text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        return isNumber && number > 0.01 && number <= max ? number : null;
    }
}
