using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Jxl;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>
/// Reads the orientation of an encoded image, which <see cref="HeaderProbe"/> skips. Malformed metadata is ignored.
/// </summary>
public static class ShapeProbe
{
    private const int SegmentsCap = 1024;
    private const ushort OrientationTag = 0x0112;
    private const int EntrySize = 12;

    private static ReadOnlySpan<byte> ExifPrefix => "Exif\0\0"u8;

    /// <summary>Sets <see cref="ImageHeader.Shape"/> if the image is not displayed as it is stored.</summary>
    /// <param name="header">The result of <see cref="HeaderProbe.Read"/> for the same bytes.</param>
    public static ImageHeader AddShape(ImageHeader header, ReadOnlySpan<byte> bytes)
    {
        var stored = new ImageShape(header.Width, header.Height);
        var shape = header.Format switch
        {
            ImageFormat.Avif or ImageFormat.Heic => AvifHeader.ApplyTransformations(bytes, stored),
            ImageFormat.Jxl when JxlHeader.ReadFields(bytes).Orientation >= ImageShape.FirstTransposed =>
                new(header.Height, header.Width),
            ImageFormat.Tiff when TiffLayout.Read(bytes)?.Orientation is >= 1 and <= 8 and int orientation =>
                stored with { Orientation = orientation },
            _ => stored with { Orientation = ReadOrientation(FindExif(bytes, header.Format)) },
        };
        return shape == stored ? header : header with { Shape = shape };
    }

    // Returns the Exif data from its TIFF header, or an empty span.
    private static ReadOnlySpan<byte> FindExif(ReadOnlySpan<byte> bytes, ImageFormat format)
    {
        var exif = format switch
        {
            ImageFormat.Jpeg => JpegSegments.Find(bytes, JpegSegments.App1, ExifPrefix),
            ImageFormat.Png => FindInPng(new ByteReader(bytes)),
            ImageFormat.Webp => FindInWebp(new ByteReader(bytes, littleEndian: true)),
            _ => [],
        };
        return exif.StartsWith(ExifPrefix) ? exif[ExifPrefix.Length..] : exif;
    }

    // The decoder reads only the chunks that precede the pixel data.
    private static ReadOnlySpan<byte> FindInPng(ByteReader reader)
    {
        long position = 8;
        for (var i = 0; i < SegmentsCap && reader.TryUInt32(position, out var size); i++)
        {
            if (reader.MatchesAt(position + 4, "IDAT"u8)) break;
            if (reader.MatchesAt(position + 4, "eXIf"u8)) return reader.Slice(position + 8, size);
            position += 12L + size;
        }
        return [];
    }

    private static ReadOnlySpan<byte> FindInWebp(ByteReader reader)
    {
        long position = 12;
        for (var i = 0; i < SegmentsCap && reader.TryUInt32(position + 4, out var size); i++)
        {
            if (reader.MatchesAt(position, "EXIF"u8)) return reader.Slice(position + 8, size);
            position += 8L + size + (size & 1);
        }
        return [];
    }

    private static int ReadOrientation(ReadOnlySpan<byte> tiff)
    {
        if (!tiff.StartsWith("II*\0"u8) && !tiff.StartsWith("MM\0*"u8)) return ImageShape.Upright;
        var reader = new ByteReader(tiff, littleEndian: tiff[0] == (byte)'I');
        reader.TryUInt32(4, out var directory);
        reader.TryUInt16(directory, out var entries);
        for (var entry = directory + 2L; entries > 0 && reader.TryUInt16(entry, out var tag); entries--)
        {
            if (tag == OrientationTag) return ReadOrientationValue(reader, entry);
            entry += EntrySize;
        }
        return ImageShape.Upright;
    }

    private static int ReadOrientationValue(ByteReader reader, long entry) =>
        reader.TryUInt16(entry + 8, out var value) && value is >= 1 and <= 8 ? value : ImageShape.Upright;
}
