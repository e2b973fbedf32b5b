using System.Buffers.Binary;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Imaging.Formats.Tiff;
using Millrace.Imaging.Transforms;
using Millrace.Kernel.Decode;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Supplies the metadata and the profile for the files of <see cref="PlanarEncoder"/>. Anything but copyright notices
/// is taken from a file of one pixel that libvips writes, so that both encoders keep exactly the same fields.
/// </summary>
internal static class KeptMetadata
{
    /// <summary>Adds the segments to a JPEG file that contains no metadata.</summary>
    public static byte[] AddToJpeg(byte[] jpeg, WorkingImage picture, Transform transform)
    {
        if (EncodePixel(picture, transform, ImageFormat.Jpeg) is not { } sample)
            return JpegNotices.Add(jpeg, picture.Notices ?? CopyrightNotices.None);
        // The application segments directly follow the start marker.
        var end = 2;
        while (sample[end + 1] is >= 0xE0 and <= 0xEF)
        {
            var length = 2 + BinaryPrimitives.ReadUInt16BigEndian(sample.AsSpan(end + 2));
            var body = sample.AsSpan(end, length)[JpegSegments.HeaderBytes..];
            if (body.StartsWith("Exif\0"u8)) ExifDimensions.Set(body, picture.Width, picture.Height);
            end += length;
        }
        return [.. sample.AsSpan(0, end), .. jpeg.AsSpan(2)];
    }

    /// <summary>Returns the chunks of a WebP file, which cannot contain IPTC.</summary>
    public static EmbeddedMetadata GetForWebp(WorkingImage picture, Transform transform)
    {
        if (EncodePixel(picture, transform, ImageFormat.Webp) is not { } sample)
            return new() { Exif = picture.Notices?.Exif.Write(), Xmp = picture.Notices?.Xmp };
        ExifDimensions.Set(WebpWriter.FindChunk(sample, "EXIF"u8), picture.Width, picture.Height);
        return new() { Profile = Copy("ICCP"u8), Exif = Copy("EXIF"u8), Xmp = Copy("XMP "u8) };

        byte[]? Copy(ReadOnlySpan<byte> name) =>
            WebpWriter.FindChunk(sample, name) is { IsEmpty: false } body ? body.ToArray() : null;
    }

    // Returns null if the result keeps at most the notices.
    private static byte[]? EncodePixel(WorkingImage picture, Transform transform, ImageFormat format)
    {
        if (transform.Metadata != MetadataPolicy.Keep && !VipsEncoder.KeepsProfile(transform, picture)) return null;
        using var pixel = new WorkingImage(picture.Header.ExtractArea(0, 0, 1, 1), frames: 1);
        pixel.Notices = picture.Notices;
        return VipsEncoder.Encode(pixel, transform, format);
    }
}
