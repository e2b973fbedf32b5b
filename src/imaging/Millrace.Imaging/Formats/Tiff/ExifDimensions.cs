namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The fields of Exif data that repeat the dimensions of the image.</summary>
public static class ExifDimensions
{
    private const ushort DirectoryTag = 0x8769;
    private const ushort WidthTag = 0xA002;
    private const ushort HeightTag = 0xA003;

    /// <summary>Overwrites the fields that exist.</summary>
    /// <param name="exif">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static void Set(Span<byte> exif, int width, int height)
    {
        var reader = TiffDirectory.OpenExif(exif);
        if (TiffEntry.Find(reader, TiffDirectory.ReadFirst(reader), DirectoryTag) is not { } link) return;
        var tiff = exif[^reader.Length..];
        TiffEntry.Find(reader, link.Read(reader), WidthTag)?.Write(tiff, width);
        TiffEntry.Find(reader, link.Read(reader), HeightTag)?.Write(tiff, height);
    }
}
