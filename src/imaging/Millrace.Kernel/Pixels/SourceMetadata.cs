using System.Buffers;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Privacy;
using Millrace.Imaging.Transforms;
using NetVips;

namespace Millrace.Kernel.Pixels;

/// <summary>
/// Filters individual metadata fields before encoding. The encoder removes entire categories of metadata.
/// </summary>
internal static class SourceMetadata
{
    private const string ExifPrefix = "exif-";
    private const string Exif = "exif-data";
    private const string MakerNote = "exif-ifd2-MakerNote";
    private const string Orientation = "orientation";
    private const string Iptc = "iptc-data";
    private const string Xmp = "xmp-data";
    private const string Unit = "resolution-unit";

    // An embedded thumbnail would reveal content that was cropped or blurred.
    private const string Thumbnail = "jpeg-thumbnail-data";

    // These XMP properties announce a video or a gain map after the source image, or would make a viewer rotate the
    // result again.
    private static readonly SearchValues<string> StaleProperties =
        SearchValues.Create(["Container:", "hdrgm:", "tiff:Orientation"], StringComparison.Ordinal);

    public static CopyrightNotices ReadNotices(Image image) =>
        CopyrightNotices.Read(GetBlock(image, Exif), GetBlock(image, Xmp), GetBlock(image, Iptc));

    /// <summary>Adds the Exif notices of a TIFF or the text notices of a PNG, which libvips does not keep.</summary>
    public static void AddUnreadNotices(
        WorkingImage picture, MetadataPolicy policy, ImageFormat format, ReadOnlySpan<byte> source)
    {
        if (policy == MetadataPolicy.Strip || format is not (ImageFormat.Tiff or ImageFormat.Png)) return;
        var fields = format == ImageFormat.Tiff ? ExifCopyright.Read(source) : PngNotices.Read(source);
        if (fields.IsEmpty) return;
        if (policy == MetadataPolicy.Keep)
        {
            picture.Apply(image => image.Contains(Exif) ? image : WithExif(image, fields));
            return;
        }
        var notices = picture.Notices ?? ReadNotices(picture.Image);
        picture.Notices = notices.Exif.IsEmpty ? notices with { Exif = fields } : notices;
    }

    /// <summary>Returns an upright image with the metadata that libvips reads from a JPEG file.</summary>
    public static Image CopyFromJpeg(Image image, byte[] jpeg)
    {
        using var header = Vips.Load(JpegRepair.Apply(jpeg));
        using var tagged = image.Mutate(mutable =>
        {
            foreach (var field in (string[])[Exif, Xmp, Iptc]) Replace(mutable, field, GetBlock(header, field));
            mutable.Remove(Orientation);
            mutable.Remove(ExifPrefix + "ifd0-Orientation");
            if (header.Contains(Unit)) mutable.Set(GValue.GStrType, Unit, header.Get(Unit));
        });
        return tagged.Copy(xres: header.Xres, yres: header.Yres);
    }

    /// <summary>Returns the image with the notices as its only Exif, XMP and IPTC metadata.</summary>
    /// <returns>The same instance if nothing changes.</returns>
    public static Image WithOnly(Image image, CopyrightNotices notices)
    {
        var stale = Array.FindAll(image.GetFields(), field => field is Iptc or Xmp || IsExif(field));
        if (stale.Length == 0 && notices == CopyrightNotices.None) return image;
        using var filtered = image.Mutate(mutable =>
        {
            foreach (var field in stale) mutable.Remove(field);
            Replace(mutable, Iptc, notices.Iptc);
            Replace(mutable, Xmp, notices.Xmp);
        });
        return WithExif(filtered, notices.Exif);
    }

    /// <summary>Converts the IPTC data to the layout of a format, because libvips copies it unchanged.</summary>
    public static Image WithIptcFor(Image image, ImageFormat format) => GetBlock(image, Iptc) is { } block
        ? image.Mutate(
            mutable => Replace(mutable, Iptc, CopyrightNotices.ConvertIptc(block, format == ImageFormat.Tiff)))
        : image;

    public static Image RemoveEmbeddedMedia(Image image) => image.Mutate(mutable =>
    {
        if (HasSecondPreview(image)) mutable.Remove(MakerNote);
        foreach (var field in image.GetFields())
        {
            // A raw profile of PNG is a metadata block in hexadecimal, including its thumbnail.
            if (field == Thumbnail || field.Contains("Raw profile", StringComparison.Ordinal))
                mutable.Remove(field);
            if (field is not (Iptc or Xmp or "photoshop-data")) continue;
            var block = (byte[])image.Get(field);
            PhotoshopEraser.EraseThumbnails(block);
            XmpEraser.Erase(block, name => XmpProperties.IsPreview(name) || name.ContainsAny(StaleProperties));
            Replace(mutable, field, block);
        }
    });

    // Some cameras store a JPEG in their maker note, whose layout is proprietary.
    private static bool HasSecondPreview(Image image)
    {
        // The header of a scan with three components.
        ReadOnlySpan<byte> colorScan = [0xFF, 0xDA, 0, 12, 3];
        return GetBlock(image, Exif).AsSpan().Count(colorScan) > GetBlock(image, Thumbnail).AsSpan().Count(colorScan);
    }

    // Adds the fields to an image without Exif data. libvips reduces a field that is set as text to ASCII, but leaves
    // the fields of a block unchanged. Setting a block also replaces the resolution.
    private static Image WithExif(Image image, ExifCopyright fields)
    {
        if (fields.Write() is not { } block) return image.Copy();
        using var tagged = image.Mutate(mutable => Replace(mutable, Exif, [.. "Exif\0\0"u8, .. block]));
        return tagged.Copy(xres: image.Xres, yres: image.Yres);
    }

    private static byte[]? GetBlock(Image image, string field) =>
        image.Contains(field) ? image.Get(field) as byte[] : null;

    private static void Replace(MutableImage mutable, string field, byte[]? value)
    {
        mutable.Remove(field);
        if (value is { Length: > 0 }) mutable.Set(GValue.BlobType, field, value);
    }

    private static bool IsExif(string field) =>
        field == Orientation || field == Thumbnail || field.StartsWith(ExifPrefix, StringComparison.Ordinal);
}
