using System.Net.Http.Headers;
using Millrace.Imaging.Formats;

namespace Millrace.Imaging.Transforms;

/// <summary>A parsed Accept header (RFC 9110, section 12.5.1). Weights are from 0 to 1.</summary>
public sealed class AcceptHeader
{
    /// <summary>
    /// The maximum header length, in characters. A longer header is ignored. Browsers send about 150 characters.
    /// </summary>
    public const int LengthMax = 2_048;

    private readonly Dictionary<string, double> _weights = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Parses a header. Malformed entries are ignored. The first entry of a repeated range applies.</summary>
    public static AcceptHeader Parse(string? text)
    {
        var header = new AcceptHeader();
        if (text is not { Length: <= LengthMax }) return header;
        foreach (var entry in text.Split(','))
        {
            if (!MediaTypeWithQualityHeaderValue.TryParse(entry, out var range)) continue;
            var weight = range.Quality ?? 1;
            if (weight <= 1) header._weights.TryAdd(range.MediaType!, weight);
        }
        return header;
    }

    /// <summary>
    /// Returns whether the header names a format with a weight above 0. Wildcards do not count, because clients that
    /// support neither WebP nor AVIF also send them.
    /// </summary>
    public bool Lists(ImageFormat format) => _weights.GetValueOrDefault(format.MediaType()) > 0;

    /// <summary>Returns the weight of the most specific media range that matches a format.</summary>
    public double GetWeight(ImageFormat format) =>
        _weights.TryGetValue(format.MediaType(), out var weight) || _weights.TryGetValue("image/*", out weight)
            || _weights.TryGetValue("*/*", out weight) ? weight : 0;

    /// <summary>
    /// Returns whether the client would rather have PNG than JPEG. Old browsers send "image/png,image/*;q=0.8" for
    /// every image, which does not express a preference.
    /// </summary>
    public bool PrefersPng() =>
        (_weights.ContainsKey(ImageFormat.Jpeg.MediaType()) || _weights.GetValueOrDefault("image/*") == 0)
        && Lists(ImageFormat.Png) && GetWeight(ImageFormat.Png) > GetWeight(ImageFormat.Jpeg);
}
