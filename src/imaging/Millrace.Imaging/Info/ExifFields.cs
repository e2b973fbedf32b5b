using System.Text;

namespace Millrace.Imaging.Info;

/// <summary>
/// EXIF as it is told: by the titles that libexif has for its fields, or by their names in the standard.
/// </summary>
public static class ExifFields
{
    private const string Prefix = "exif-ifd";

    // Of the thumbnail, not of the picture.
    private const char ThumbnailDirectory = '1';

    private const string Ascii = ", ASCII, ";

    // Where a title is not the name with blanks.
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

    /// <summary>Whether a field of libvips is one of these.</summary>
    public static bool IsField(string name) => name.StartsWith(Prefix, StringComparison.Ordinal)
        && name.Length > Prefix.Length + 2 && name[Prefix.Length] != ThumbnailDirectory;

    /// <summary>Title and text of each field.</summary>
    /// <param name="fields">By libvips' names and in its texts.</param>
    /// <param name="hasNames">Whether by the standard's names.</param>
    public static IReadOnlyDictionary<string, string> Read(
        IReadOnlyDictionary<string, string> fields, bool hasNames)
    {
        var told = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (field, shown) in fields)
        {
            if (!IsField(field)) continue;
            var name = field[(Prefix.Length + 2)..];
            told[hasNames ? name : TitleOf(name)] = TextOf(shown);
        }
        return told;
    }

    // libvips shows "raw (text, type, 1 components, 8 bytes)"; of a text, raw and text are one.
    private static string TextOf(string shown)
    {
        var ascii = shown.LastIndexOf(Ascii, StringComparison.Ordinal);
        if (ascii >= 0) return shown[..((ascii - 1) / 2)].Trim();
        var begin = shown.IndexOf(" (", StringComparison.Ordinal);
        var end = shown.Length;
        for (var commas = 0; commas < 3 && end > 0; commas++)
            end = shown.LastIndexOf(", ", end - 1, StringComparison.Ordinal);
        return begin >= 0 && end > begin + 2 ? shown[(begin + 2)..end].Trim() : shown.Trim();
    }

    private static string TitleOf(string name)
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
