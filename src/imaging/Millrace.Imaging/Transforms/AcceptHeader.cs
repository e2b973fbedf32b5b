using System.Globalization;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>A parsed Accept header (RFC 9110, section 12.5.1). Weights are in thousandths.</summary>
public sealed class AcceptHeader
{
    /// <summary>
    /// The maximum header length, in characters. A longer header is ignored. Browsers send about 150 characters.
    /// </summary>
    public const int LengthMax = 2_048;

    private const int WeightMax = 1_000;

    private readonly Dictionary<string, int> _weights = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Parses a header. Malformed entries are ignored. The first entry of a repeated range applies.</summary>
    public static AcceptHeader Parse(string? text)
    {
        var header = new AcceptHeader();
        foreach (var part in text is { Length: <= LengthMax } ? text.Split(',') : [])
        {
            var pieces = part.Split(';', StringSplitOptions.TrimEntries);
            if (ParseWeight(pieces.AsSpan(1)) is { } weight) header._weights.TryAdd(pieces[0], weight);
        }
        return header;
    }

    /// <summary>
    /// Returns whether the header names a format with a weight above 0. Wildcards do not count, because clients that
    /// support neither WebP nor AVIF also send them.
    /// </summary>
    public bool Lists(ImageFormat format) => _weights.GetValueOrDefault(format.MediaType()) > 0;

    /// <summary>Returns the weight of the most specific media range that matches a format.</summary>
    public int GetWeight(ImageFormat format) =>
        _weights.TryGetValue(format.MediaType(), out var weight) || _weights.TryGetValue("image/*", out weight)
            || _weights.TryGetValue("*/*", out weight) ? weight : 0;

    /// <summary>
    /// Returns whether the client would rather have PNG than JPEG. Old browsers send "image/png,image/*;q=0.8" for
    /// every image, which does not express a preference.
    /// </summary>
    public bool PrefersPng() =>
        (_weights.ContainsKey(ImageFormat.Jpeg.MediaType()) || _weights.GetValueOrDefault("image/*") == 0)
        && Lists(ImageFormat.Png) && GetWeight(ImageFormat.Png) > GetWeight(ImageFormat.Jpeg);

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
