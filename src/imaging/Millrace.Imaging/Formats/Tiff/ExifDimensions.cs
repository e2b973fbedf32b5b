namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The fields of Exif data that repeat the dimensions of the image.</summary>
public static class ExifDimensions
{
    private const ushort DirectoryTag = 0x8769;
    private const ushort WidthTag = 0xA002;
    private const ushort HeightTag = 0xA003;

    /// <summary>Overwrites the fields that exist.</summary>
    /// <param name="tiff">The Exif data, starting at its TIFF header or at the identifier before it.</param>
    public static void Set(Span<byte> tiff, int width, int height)
    {
        if (tiff.StartsWith("Exif\0\0"u8)) tiff = tiff[6..];
        var isLittle = tiff.StartsWith("II"u8);
        var reader = new ByteReader(tiff, isLittle);
        if (!reader.TryUInt32(4, out var first) || TiffEntry.Find(reader, first, DirectoryTag) is not { } link) return;
        foreach (var (tag, value) in (ReadOnlySpan<(ushort, long)>)[(WidthTag, width), (HeightTag, height)])
        {
            if (TiffEntry.Find(reader, link.Read(reader), tag) is not { } entry) continue;
            TiffEntry.WriteNumber(tiff.Slice((int)entry.Start, entry.Size), value, isLittle);
        }
    }
}
