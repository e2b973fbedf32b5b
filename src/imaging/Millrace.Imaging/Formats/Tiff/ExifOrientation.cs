namespace Millrace.Imaging.Formats.Tiff;

/// <summary>The Orientation field of Exif data, with or without the identifier before its TIFF header.</summary>
public static class ExifOrientation
{
    internal const ushort Tag = 0x0112;

    /// <summary>Returns the orientation from 1 to 8. Malformed data counts as upright.</summary>
    public static int Read(ReadOnlySpan<byte> exif)
    {
        var reader = TiffDirectory.OpenExif(exif);
        if (!TiffHeader.Matches(reader.From(0))) return ImageShape.Upright;
        var value = TiffEntry.Find(reader, TiffDirectory.ReadFirst(reader), Tag)?.Read(reader);
        return value is >= 1 and <= 8 ? (int)value : ImageShape.Upright;
    }

    /// <summary>Sets the field to 1 if it exists.</summary>
    public static void Reset(Span<byte> exif)
    {
        var reader = TiffDirectory.OpenExif(exif);
        TiffEntry.Find(reader, TiffDirectory.ReadFirst(reader), Tag)?.Write(exif[^reader.Length..], ImageShape.Upright);
    }
}
