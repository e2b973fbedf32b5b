using Millrace.Imaging.Privacy;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Filters individual metadata fields before encoding. The encoder removes entire categories of metadata.
/// </summary>
internal static class SourceMetadata
{
    private const string ExifPrefix = "exif-";
    private const string Exif = "exif-data";

    // A suffix for Exif string values. libvips removes everything from the last opening parenthesis before it writes a
    // string, so a value that contains parentheses would be truncated without this suffix.
    private const string EmptyTail = " (, ASCII, 1 components, 1 bytes)";
    private const string Orientation = "orientation";
    private const string Iptc = "iptc-data";
    private const string Xmp = "xmp-data";

    // An embedded thumbnail would reveal content that was cropped or blurred.
    private static readonly string[] Thumbnail = ["jpeg-thumbnail-data"];

    // The XMP properties that contain another image, or that announce a video or a gain map after the source image.
    private static readonly string[] MediaProperties =
    [
        ":Thumbnails", ":PageInfo", "GImg:", "GImage:", "GDepth:", "Container:", "hdrgm:", ":MotionPhoto",
        ":MicroVideo", ":HasExtendedXMP",
    ];

    public static CopyrightNotices ReadNotices(Image image) =>
        CopyrightNotices.Read(GetBlock(image, Exif), GetBlock(image, Xmp), GetBlock(image, Iptc));

    /// <summary>Returns the image with the notices as its only Exif, XMP and IPTC metadata.</summary>
    /// <remarks>libvips builds a new Exif block from the fields if the raw block is missing.</remarks>
    public static Image WithOnly(Image image, CopyrightNotices notices) => image.Mutate(mutable =>
    {
        Replace(mutable, Iptc, notices.Iptc);
        Replace(mutable, Xmp, notices.Xmp);
        foreach (var field in image.GetFields().Where(IsExif)) mutable.Remove(field);
        if (notices.Exif.Artist is { } artist) mutable.Set(GValue.GStrType, "exif-ifd0-Artist", artist + EmptyTail);
        if (notices.Exif.Copyright is { } text) mutable.Set(GValue.GStrType, "exif-ifd0-Copyright", text + EmptyTail);
    });

    public static Image RemoveEmbeddedMedia(Image image) => image.Mutate(mutable =>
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

    private static byte[]? GetBlock(Image image, string field) =>
        image.Contains(field) ? image.Get(field) as byte[] : null;

    private static void Replace(MutableImage mutable, string field, byte[]? value)
    {
        mutable.Remove(field);
        if (value is not null) mutable.Set(GValue.BlobType, field, value);
    }

    private static bool IsExif(string field) =>
        field == Orientation || Thumbnail.Contains(field) || field.StartsWith(ExifPrefix, StringComparison.Ordinal);
}
