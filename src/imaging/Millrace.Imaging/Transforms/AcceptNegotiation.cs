using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>
/// Chooses the format for <see cref="OutputFormat.Auto"/> from an Accept header (RFC 9110, 12.5.1). WebP and AVIF are
/// chosen only where the header names them: clients that show neither send wildcards too. Between the two WebP wins
/// unless AVIF has the higher weight: at its fastest, 1024 pixels wide, an AVIF takes 133 ms (53 KB) where a WebP takes
/// 83 ms (83 KB). Where the header weighs the plain format above both, that is taken.
/// </summary>
public static class AcceptNegotiation
{
    /// <summary>Longest header that is read, in characters; a longer one counts as absent. Browsers send 150.</summary>
    public const int AcceptLengthMax = 2_048;

    private const int WeightMax = 1_000;

    /// <summary>
    /// The format to encode. The plain format, for clients that name neither WebP nor AVIF, is JPEG for an opaque
    /// photograph, GIF for a GIF or an animation, else PNG, which loses nothing. PNG takes the place of JPEG where the
    /// header names it and weighs it higher.
    /// </summary>
    /// <param name="accept">The header; null or malformed parts are ignored.</param>
    /// <param name="source">Format of the source.</param>
    /// <param name="animated">Whether more than one frame will be kept: AVIF cannot.</param>
    /// <param name="photograph">Whether it is a photograph without transparency; a JPEG always is.</param>
    public static ImageFormat Choose(
        string? accept, ImageFormat source, bool animated = false, bool photograph = false)
    {
        photograph |= source == ImageFormat.Jpeg;
        var plain = Plain(source, animated, photograph);
        if (accept is null || accept.Length > AcceptLengthMax) return plain;
        var weights = Weights(accept);
        if (photograph && !animated) plain = Preferred(weights, plain);
        var webp = weights.GetValueOrDefault(ImageFormat.Webp.MediaType());
        var avif = animated ? 0 : weights.GetValueOrDefault(ImageFormat.Avif.MediaType());
        var best = Math.Max(webp, avif);
        if (best == 0 || best < PlainWeight(weights, plain)) return plain;
        return avif > webp ? ImageFormat.Avif : ImageFormat.Webp;
    }

    /// <summary>Whether a header names a format, with a weight above 0.</summary>
    public static bool Names(string? accept, ImageFormat format) =>
        accept is { Length: <= AcceptLengthMax } && Weights(accept).GetValueOrDefault(format.MediaType()) > 0;

    private static ImageFormat Plain(ImageFormat source, bool animated, bool photograph) => source switch
    {
        _ when animated => ImageFormat.Gif,
        ImageFormat.Gif => source,
        _ => photograph ? ImageFormat.Jpeg : ImageFormat.Png,
    };

    private static ImageFormat Preferred(Dictionary<string, int> weights, ImageFormat plain)
    {
        var isNamed = weights.TryGetValue(ImageFormat.Png.MediaType(), out var png);
        return isNamed && png > PlainWeight(weights, plain) ? ImageFormat.Png : plain;
    }

    // The most specific range that fits decides.
    private static int PlainWeight(Dictionary<string, int> weights, ImageFormat plain) =>
        weights.TryGetValue(plain.MediaType(), out var weight) || weights.TryGetValue("image/*", out weight)
            || weights.TryGetValue("*/*", out weight) ? weight : 0;

    // Weights in thousandths by media range; of a range named twice the first counts.
    private static Dictionary<string, int> Weights(string accept)
    {
        var weights = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        foreach (var part in accept.Split(','))
        {
            var pieces = part.Split(';', StringSplitOptions.TrimEntries);
            if (Weight(pieces.AsSpan(1)) is { } weight) weights.TryAdd(pieces[0], weight);
        }
        return weights;
    }

    // Null: the weight is malformed, and with it the part.
    private static int? Weight(ReadOnlySpan<string> parameters)
    {
        foreach (var parameter in parameters)
        {
            if (parameter.StartsWith("q=", StringComparison.OrdinalIgnoreCase)) return Thousandths(parameter.AsSpan(2));
        }
        return WeightMax;
    }

    private static int? Thousandths(ReadOnlySpan<char> text)
    {
        if (text.Length is 0 or > 5) return null;
        var read = decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var weight);
        return read && weight <= 1 ? (int)(weight * WeightMax) : null;
    }
}
