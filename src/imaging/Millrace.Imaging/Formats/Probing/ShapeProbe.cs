using Millrace.Imaging.Formats.Heif;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Jxl;
using Millrace.Imaging.Formats.Png;
using Millrace.Imaging.Formats.Tiff;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>
/// Reads the orientation of an encoded image, which <see cref="HeaderProbe"/> skips. Malformed metadata is ignored.
/// </summary>
public static class ShapeProbe
{
    private const int SegmentsCap = 1024;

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
            _ => stored with { Orientation = ExifOrientation.Read(FindExif(bytes, header.Format)) },
        };
        return shape == stored ? header : header with { Shape = shape };
    }

    private static ReadOnlySpan<byte> FindExif(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        ImageFormat.Jpeg => JpegSegments.Find(bytes, JpegSegments.App1, TiffDirectory.ExifName),
        // The decoder reads only the chunks that precede the pixel data.
        ImageFormat.Png => PngChunks.FindInHeader(bytes, "eXIf"u8),
        ImageFormat.Webp => FindInWebp(new ByteReader(bytes, littleEndian: true)),
        _ => [],
    };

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
}
