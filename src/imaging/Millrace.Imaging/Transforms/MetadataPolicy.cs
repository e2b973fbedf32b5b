namespace Millrace.Imaging.Transforms;

/// <summary>Specifies which source metadata is kept in the output.</summary>
public enum MetadataPolicy
{
    /// <summary>Removes all metadata.</summary>
    Strip,

    /// <summary>Keeps only the EXIF copyright and artist fields. TIFF, GIF, BMP and ICO have no EXIF data.</summary>
    Copyright,

    /// <summary>
    /// Keeps the EXIF, XMP and IPTC metadata that the output format supports. TIFF output has no EXIF data. The
    /// orientation tag is reset once applied. The embedded thumbnail is always removed, because it could reveal cropped
    /// or blurred content.
    /// </summary>
    Keep,
}
