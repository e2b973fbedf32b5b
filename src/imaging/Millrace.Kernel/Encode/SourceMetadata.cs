using Millrace.Imaging.Privacy;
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

    // The XMP properties that contain another image, or that announce a video or a gain map after the source image.
    private static readonly string[] MediaProperties =
    [
        ":Thumbnails", ":PageInfo", "GImg:", "GImage:", "GDepth:", "Container:", "hdrgm:", ":MotionPhoto",
        ":MicroVideo", ":HasExtendedXMP",
    ];

    public static Image Filter(Image image, MetadataPolicy policy) => policy switch
    {
        MetadataPolicy.Copyright => RetainCopyright(image),
        MetadataPolicy.Keep => RemoveEmbeddedMedia(image),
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

    private static Image RemoveEmbeddedMedia(Image image) => image.Mutate(mutable =>
    {
        foreach (var field in image.GetFields())
        {
            // A raw profile of PNG is a metadata block in hexadecimal, including its thumbnail.
            if (Thumbnail.Contains(field) || field.Contains("Raw profile", StringComparison.Ordinal))
                mutable.Remove(field);
            if (field is not (Iptc or Xmp or "photoshop-data")) continue;
            var block = (byte[])image.Get(field);
            PhotoshopEraser.EraseThumbnails(block);
            XmpEraser.Erase(block, name => MediaProperties.Any(part => name.Contains(part, StringComparison.Ordinal)));
            Replace(mutable, field, block);
        }
    });
}
