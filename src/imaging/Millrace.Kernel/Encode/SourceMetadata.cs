using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Filters individual metadata fields before encoding. The encoder removes entire categories of metadata.
/// </summary>
internal static class SourceMetadata
{
    private const string ExifPrefix = "exif-";
    private const string Tail = ", ASCII, ";

    // A suffix for Exif string values. libvips removes everything from the last opening parenthesis before it writes a
    // string, so a value that contains parentheses would be truncated without this suffix.
    private const string EmptyTail = " (, ASCII, 1 components, 1 bytes)";
    private const string Orientation = "orientation";
    private const string Iptc = "iptc-data";
    private const string Xmp = "xmp-data";
    private static readonly string[] Copyright = ["exif-ifd0-Copyright", "exif-ifd0-Artist"];

    // An embedded thumbnail would reveal content that was cropped or blurred.
    private static readonly string[] Thumbnail = ["jpeg-thumbnail-data"];

    public static Image Filter(Image image, MetadataPolicy policy) => policy switch
    {
        MetadataPolicy.Copyright => RetainCopyright(image),
        MetadataPolicy.Keep => RemoveFields(image, Thumbnail),
        _ => image,
    };

    /// <summary>Returns whether the output must contain metadata of an image that has been filtered.</summary>
    public static bool IsRetained(Image image, MetadataPolicy policy) => policy switch
    {
        MetadataPolicy.Strip => false,
        MetadataPolicy.Copyright => image.Contains(Iptc) || image.Contains(Xmp) || Copyright.Any(
            field => image.Contains(field) && (string)image.Get(field) != EmptyTail),
        _ => true,
    };

    // Removing the raw Exif block makes libvips rebuild it from the remaining fields, without maker notes, location or
    // timestamps.
    private static Image RetainCopyright(Image image)
    {
        var kept = Copyright.Where(image.Contains)
            .Select(field => (field, Text: ExtractValue((string)image.Get(field)))).ToList();
        var iptc = image.Contains(Iptc) ? CopyrightNotices.FilterIptc((byte[])image.Get(Iptc)) : null;
        var xmp = image.Contains(Xmp) ? CopyrightNotices.FilterXmp((byte[])image.Get(Xmp)) : null;
        return image.Mutate(mutable =>
        {
            Replace(mutable, Iptc, iptc);
            Replace(mutable, Xmp, xmp);
            foreach (var field in image.GetFields().Where(IsExif))
            {
                mutable.Remove(field);
            }
            foreach (var (field, text) in kept)
            {
                mutable.Set(GValue.GStrType, field, text + EmptyTail);
            }
        });
    }

    private static void Replace(MutableImage mutable, string field, byte[]? value)
    {
        mutable.Remove(field);
        if (value is not null) mutable.Set(GValue.BlobType, field, value);
    }

    private static bool IsExif(string field) =>
        field == Orientation || Thumbnail.Contains(field) || field.StartsWith(ExifPrefix, StringComparison.Ordinal);

    // libvips formats a string field as "text (text, ASCII, 4 components, 4 bytes)".
    private static string ExtractValue(string shown)
    {
        var end = shown.LastIndexOf(Tail, StringComparison.Ordinal);
        return end < 0 ? shown.TrimEnd() : shown[..((end - 1) / 2)].TrimEnd();
    }

    private static Image RemoveFields(Image image, string[] fields) => image.Mutate(mutable =>
    {
        foreach (var field in fields)
        {
            mutable.Remove(field);
        }
    });
}
