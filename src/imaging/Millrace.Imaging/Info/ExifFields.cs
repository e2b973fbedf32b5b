using System.Text;

namespace Millrace.Imaging.Info;

/// <summary>
/// Formats Exif fields for the info response, keyed by their libexif titles or by their standard tag names.
/// </summary>
public static class ExifFields
{
    private const string Prefix = "exif-ifd";

    // IFD 1 describes the thumbnail, not the main image.
    private const char ThumbnailDirectory = '1';

    private const string Ascii = ", ASCII, ";

    // libexif prints this before a number for which it has no name.
    private const string Unnamed = "Internal error (unknown value ";

    // Titles that cannot be derived by inserting spaces into the tag name.
    private static readonly Dictionary<string, string> Titles = new(StringComparer.Ordinal)
    {
        ["Make"] = "Manufacturer",
        ["DateTime"] = "Date and Time",
        ["DateTimeOriginal"] = "Date and Time (Original)",
        ["DateTimeDigitized"] = "Date and Time (Digitized)",
        ["SubSecTime"] = "Sub-second Time",
        ["SubSecTimeOriginal"] = "Sub-second Time (Original)",
        ["SubSecTimeDigitized"] = "Sub-second Time (Digitized)",
        ["XResolution"] = "X-Resolution",
        ["YResolution"] = "Y-Resolution",
        ["FocalPlaneXResolution"] = "Focal Plane X-Resolution",
        ["FocalPlaneYResolution"] = "Focal Plane Y-Resolution",
        ["YCbCrPositioning"] = "YCbCr Positioning",
        ["YCbCrSubSampling"] = "YCbCr Sub-Sampling",
        ["FNumber"] = "F-Number",
        ["ISOSpeedRatings"] = "ISO Speed Ratings",
        ["ShutterSpeedValue"] = "Shutter Speed",
        ["ApertureValue"] = "Aperture",
        ["BrightnessValue"] = "Brightness",
        ["ExposureBiasValue"] = "Exposure Bias",
        ["MaxApertureValue"] = "Maximum Aperture Value",
        ["CompressedBitsPerPixel"] = "Compressed Bits per Pixel",
        ["BitsPerSample"] = "Bits per Sample",
        ["SamplesPerPixel"] = "Samples per Pixel",
        ["FocalLengthIn35mmFilm"] = "Focal Length in 35mm Film",
        ["FlashPixVersion"] = "FlashPixVersion",
        ["ImageUniqueID"] = "Image Unique ID",
        ["GPSLatitudeRef"] = "North or South Latitude",
        ["GPSLatitude"] = "Latitude",
        ["GPSLongitudeRef"] = "East or West Longitude",
        ["GPSLongitude"] = "Longitude",
        ["GPSAltitudeRef"] = "Altitude Reference",
        ["GPSAltitude"] = "Altitude",
        ["GPSTimeStamp"] = "GPS Time (Atomic Clock)",
        ["GPSDateStamp"] = "GPS Date",
    };

    /// <summary>Returns whether a libvips metadata field is an Exif field of the main image.</summary>
    public static bool IsField(string name) => name.StartsWith(Prefix, StringComparison.Ordinal)
        && name.Length > Prefix.Length + 2 && name[Prefix.Length] != ThumbnailDirectory;

    /// <summary>Returns the display name and value of each Exif field.</summary>
    /// <param name="fields">The field names and values, as libvips reports them.</param>
    /// <param name="hasNames">Whether to use standard tag names instead of titles.</param>
    public static IReadOnlyDictionary<string, string> Read(
        IReadOnlyDictionary<string, string> fields, bool hasNames)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (field, shown) in fields)
        {
            if (!IsField(field)) continue;
            var name = field[(Prefix.Length + 2)..];
            var value = ExtractValue(shown);
            if (value.StartsWith(Unnamed, StringComparison.Ordinal))
                value = ExifValueNames.Describe(name, value[Unnamed.Length..].TrimEnd(')'));
            values[hasNames ? name : GetTitle(name)] = value;
        }
        return values;
    }

    // Extracts the display text from a libvips field, which has the form "raw (text, type, 1 components, 8 bytes)". For
    // ASCII fields, the raw value and the text are the same.
    private static string ExtractValue(string shown)
    {
        var ascii = shown.LastIndexOf(Ascii, StringComparison.Ordinal);
        if (ascii >= 0) return shown[..((ascii - 1) / 2)].Trim();
        var begin = shown.IndexOf(" (", StringComparison.Ordinal);
        var end = shown.Length;
        for (var commas = 0; commas < 3 && end > 0; commas++)
            end = shown.LastIndexOf(", ", end - 1, StringComparison.Ordinal);
        return begin >= 0 && end > begin + 2 ? shown[(begin + 2)..end].Trim() : shown.Trim();
    }

    private static string GetTitle(string name)
    {
        if (Titles.TryGetValue(name, out var title)) return title;
        var words = new StringBuilder(name.Length + 4);
        for (var i = 0; i < name.Length; i++)
        {
            var isWord = char.IsAsciiLetterLower(name[Math.Max(0, i - 1)])
                || char.IsAsciiLetterLower(name[Math.Min(name.Length - 1, i + 1)]);
            if (i > 0 && char.IsAsciiLetterUpper(name[i]) && isWord) words.Append(' ');
            words.Append(name[i]);
        }
        return words.ToString();
    }
}
