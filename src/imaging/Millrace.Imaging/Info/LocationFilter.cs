using System.Buffers;
using System.Text.RegularExpressions;

namespace Millrace.Imaging.Info;

/// <summary>
/// Removes locations, serial numbers and camera owners from Exif, IPTC and XMP fields. Camera vendors define their own
/// XMP properties, so the filter matches words in field names. It does not examine captions or keywords.
/// </summary>
internal static partial class LocationFilter
{
    // libvips numbers the Exif directories. Directory 3 is the GPS directory.
    private const string GpsDirectory = "exif-ifd3-";

    // Longer than a SHA-256 hash in hexadecimal, so that identifiers and digests are not treated as encoded blocks.
    private const int EncodedLengthMin = 65;

    // These terms match anywhere in a name.
    private static readonly SearchValues<string> Terms = SearchValues.Create(
        [
            "gps", "gnss", "location", "locality", "latitude", "longitude", "longtitude", "altitude", "coordinate",
            "country", "province", "address", "postal", "geograph", "geotag", "geohash", "cellid",
            // Opaque blocks, which can contain any metadata.
            "makernote", "xmlpacket", "imageresources", "iptc/naa",
        ],
        StringComparison.OrdinalIgnoreCase);

    // A camera's serial numbers and its owner link all photos that it has taken.
    private static readonly SearchValues<string> IdentityTerms =
        SearchValues.Create(["serial", "ownername", "cameraowner"], StringComparison.OrdinalIgnoreCase);

    // These terms match only whole words, because "city" also occurs in "Opacity" and "state" in "WebStatement".
    private static readonly HashSet<string> Words = new(StringComparer.OrdinalIgnoreCase)
    {
        "city", "state", "place", "places", "street", "adr", "geo", "lat", "lon", "lng", "cell", "data", "xyz",
    };

    // A fast search for the same words spares most names the splitting.
    private static readonly SearchValues<string> WordParts =
        SearchValues.Create([.. Words], StringComparison.OrdinalIgnoreCase);

    private static readonly SearchValues<char> EncodedCharacters =
        SearchValues.Create("+/=-_\r\n0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>Filters Exif fields that are keyed by their libvips names.</summary>
    public static IReadOnlyDictionary<string, string> FilterExif(IReadOnlyDictionary<string, string> fields) => fields
        .Where(field => !field.Key.StartsWith(GpsDirectory, StringComparison.Ordinal) && !IsPrivateName(field.Key))
        .ToDictionary();

    /// <summary>Filters IPTC or XMP fields at every level of nesting.</summary>
    public static IReadOnlyDictionary<string, object> Filter(IReadOnlyDictionary<string, object> fields)
    {
        var retained = new Dictionary<string, object>();
        foreach (var (name, value) in fields)
        {
            if (!IsPrivateName(name) && FilterValue(value) is { } filtered) retained[name] = filtered;
        }
        return retained;
    }

    // Returns null if the whole value is removed.
    private static object? FilterValue(object value) => value switch
    {
        IReadOnlyDictionary<string, object> structure => Filter(structure) is { Count: > 0 } rest ? rest : null,
        IEnumerable<object> list => list.Select(FilterValue).OfType<object>().ToList(),
        _ => IsOpaque((string)value) ? null : value,
    };

    public static bool IsLocationName(ReadOnlySpan<char> name)
    {
        if (name.ContainsAny(Terms)) return true;
        if (!name.ContainsAny(WordParts)) return false;
        foreach (var word in WordPattern().EnumerateMatches(name))
        {
            if (Words.GetAlternateLookup<ReadOnlySpan<char>>().Contains(name.Slice(word.Index, word.Length)))
                return true;
        }
        return false;
    }

    private static bool IsPrivateName(string name) => IsLocationName(name) || name.AsSpan().ContainsAny(IdentityTerms);

    // An embedded XML or JSON document, or a Base64 or hexadecimal block such as a thumbnail with its own Exif data.
    private static bool IsOpaque(string value)
    {
        var text = value.AsSpan().Trim();
        return text is ['<', .., '>'] or ['{', .., '}'] or ['[', '{', .., ']']
            || (text.Length >= EncodedLengthMin && !text.ContainsAnyExcept(EncodedCharacters));
    }

    // Splits "LRFTargetLat" into "LRF", "Target" and "Lat".
    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex WordPattern();
}
