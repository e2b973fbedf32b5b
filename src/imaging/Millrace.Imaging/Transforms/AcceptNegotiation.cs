using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Selects the format for <see cref="OutputFormat.Auto"/> from an Accept header (RFC 9110, section 12.5.1).
/// </summary>
/// <remarks>
/// WebP and AVIF are selected only if the header lists them explicitly, because clients that support neither also send
/// wildcards. WebP is preferred unless AVIF has a higher weight, because WebP encodes faster: at a width of 1024 pixels
/// and the fastest setting, AVIF takes 133 ms (53 KB) and WebP takes 83 ms (83 KB). The fallback format is selected if
/// its weight is higher than both.
/// </remarks>
public static class AcceptNegotiation
{
    /// <summary>
    /// The maximum header length, in characters. A longer header is ignored. Browsers send about 150 characters.
    /// </summary>
    public const int AcceptLengthMax = 2_048;

    private const int WeightMax = 1_000;

    /// <summary>
    /// Selects the output format. For clients that accept neither WebP nor AVIF, the fallback format is JPEG for an
    /// opaque photograph, GIF for a GIF or an animation, and PNG otherwise. PNG replaces JPEG if the header lists PNG
    /// with a higher weight, unless JPEG is accepted through <c>image/*</c>.
    /// </summary>
    /// <param name="accept">The Accept header, or null. Malformed entries are ignored.</param>
    /// <param name="animated">Whether the output has more than one frame, which rules out AVIF.</param>
    /// <param name="photograph">
    /// Whether the source is a photograph without transparency. A JPEG source always counts as one.
    /// </param>
    public static ImageFormat Choose(
        string? accept, ImageFormat source, bool animated = false, bool photograph = false)
    {
        photograph |= source == ImageFormat.Jpeg;
        var plain = GetFallbackFormat(source, animated, photograph);
        if (accept is null || accept.Length > AcceptLengthMax) return plain;
        var weights = ParseWeights(accept);
        if (photograph && !animated) plain = PreferPngIfWeighted(weights, plain);
        var webp = weights.GetValueOrDefault(ImageFormat.Webp.MediaType());
        var avif = animated ? 0 : weights.GetValueOrDefault(ImageFormat.Avif.MediaType());
        var best = Math.Max(webp, avif);
        if (best == 0 || best < GetWeight(weights, plain)) return plain;
        return avif > webp ? ImageFormat.Avif : ImageFormat.Webp;
    }

    /// <summary>Returns whether the header explicitly lists a format with a weight above 0.</summary>
    public static bool Accepts(string? accept, ImageFormat format) =>
        accept is { Length: <= AcceptLengthMax } && ParseWeights(accept).GetValueOrDefault(format.MediaType()) > 0;

    private static ImageFormat GetFallbackFormat(ImageFormat source, bool animated, bool photograph) => source switch
    {
        _ when animated => ImageFormat.Gif,
        ImageFormat.Gif => source,
        _ => photograph ? ImageFormat.Jpeg : ImageFormat.Png,
    };

    private static ImageFormat PreferPngIfWeighted(Dictionary<string, int> weights, ImageFormat plain)
    {
        // Old browsers send "image/png,image/*;q=0.8" for every image, which does not express a preference.
        if (!weights.ContainsKey(plain.MediaType()) && weights.GetValueOrDefault("image/*") > 0) return plain;
        var isNamed = weights.TryGetValue(ImageFormat.Png.MediaType(), out var png);
        return isNamed && png > GetWeight(weights, plain) ? ImageFormat.Png : plain;
    }

    // The most specific matching media range determines the weight.
    private static int GetWeight(Dictionary<string, int> weights, ImageFormat plain) =>
        weights.TryGetValue(plain.MediaType(), out var weight) || weights.TryGetValue("image/*", out weight)
            || weights.TryGetValue("*/*", out weight) ? weight : 0;

    // Returns the weight of each media range, in thousandths. If a range is repeated, the first entry applies.
    private static Dictionary<string, int> ParseWeights(string accept)
    {
        var weights = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var part in accept.Split(','))
        {
            var pieces = part.Split(';', StringSplitOptions.TrimEntries);
            if (ParseWeight(pieces.AsSpan(1)) is { } weight) weights.TryAdd(pieces[0], weight);
        }
        return weights;
    }

    // Returns null if the weight is malformed, in which case the entry is ignored.
    private static int? ParseWeight(ReadOnlySpan<string> parameters)
    {
        foreach (var parameter in parameters)
        {
            if (parameter.StartsWith("q=", StringComparison.OrdinalIgnoreCase))
                return ParseThousandths(parameter.AsSpan(2));
        }
        return WeightMax;
    }

    private static int? ParseThousandths(ReadOnlySpan<char> text)
    {
        if (text.Length is 0 or > 5) return null;
        var read = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var weight);
        return read && weight <= 1 ? (int)(weight * WeightMax) : null;
    }
}
