using System.Globalization;
using Microsoft.AspNetCore.Http;
using Millrace.Urls;

namespace Millrace.Edge.Delivery.Requests;

/// <summary>
/// The client hints that describe how a browser will display an image. Options in the URL take precedence over them.
/// </summary>
/// <param name="Width">The width in device pixels, or null if not sent.</param>
/// <param name="Dpr">The device pixel ratio, or null if not sent.</param>
internal sealed record ClientHints(double? Width, double? Dpr)
{
    /// <summary>The header names, for the Vary header.</summary>
    public const string Names = "Sec-CH-DPR, Sec-CH-Width, DPR, Width";

    private const double DprMax = 8;

    /// <summary>Arbitrary hints for testing whether hints affect a URL's result.</summary>
    public static ClientHints Sample { get; } = new(30, 3);

    /// <summary>Reads the hints. Malformed values are ignored.</summary>
    public static ClientHints From(IHeaderDictionary headers) => new(
        ParseNumber(headers, "Sec-CH-Width", "Width", Imaging.Transforms.Transform.SideMax),
        ParseNumber(headers, "Sec-CH-DPR", "DPR", DprMax));

    /// <summary>Returns the rules with the hints added as default options.</summary>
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
