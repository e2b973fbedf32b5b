using Millrace.Imaging.Formats.Jpeg;
using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Adds copyright notices to a JPEG file that contains no metadata.</summary>
internal static class JpegNotices
{
    /// <summary>Adds a segment for each kind of notice. One that exceeds a segment is omitted, as by libvips.</summary>
    public static byte[] Add(byte[] jpeg, CopyrightNotices notices) => notices == CopyrightNotices.None ? jpeg :
    [
        .. jpeg.AsSpan(0, 2), .. JpegSegments.Build(JpegSegments.App1, "Exif\0\0"u8, notices.Exif.Write()),
        .. JpegSegments.Build(JpegSegments.App1, JpegSegments.XmpName, notices.Xmp),
        .. JpegSegments.Build(0xED, [], notices.GetPhotoshopBlock()), .. jpeg.AsSpan(2),
    ];
}
