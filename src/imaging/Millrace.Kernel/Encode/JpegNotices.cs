using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>Adds copyright notices to a JPEG file that contains no metadata.</summary>
internal static class JpegNotices
{
    private const int SegmentBytesMax = ushort.MaxValue - 2;

    /// <summary>Adds a segment for each kind of notice. One that exceeds a segment is omitted, as by libvips.</summary>
    public static byte[] Add(byte[] jpeg, CopyrightNotices notices) => notices == CopyrightNotices.None ? jpeg :
    [
        .. jpeg.AsSpan(0, 2), .. BuildSegment(0xE1, "Exif\0\0"u8, notices.Exif.Write()),
        .. BuildSegment(0xE1, "http://ns.adobe.com/xap/1.0/\0"u8, notices.Xmp),
        .. BuildSegment(0xED, [], notices.GetPhotoshopBlock()), .. jpeg.AsSpan(2),
    ];

    private static byte[] BuildSegment(byte code, ReadOnlySpan<byte> name, byte[]? body) =>
        name.Length + body?.Length is { } length and <= SegmentBytesMax
            ? [0xFF, code, (byte)((length + 2) >> 8), (byte)(length + 2), .. name, .. body!]
            : [];
}
