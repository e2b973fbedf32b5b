using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Uploads;

/// <summary>Calculates the size limits for request bodies.</summary>
internal static class UploadLimits
{
    /// <summary>
    /// The fixed allowance for multipart boundaries, part headers and chunk sizes. The total allowance also includes
    /// 1/16 of the image size limit.
    /// </summary>
    private const int FramingBytesMax = 64 * 1024;

    /// <summary>Returns the maximum body size including framing, as Kestrel counts it.</summary>
    public static long FramedBytesMax(ImageLimits limits) => limits.BytesMax + (limits.BytesMax / 16) + FramingBytesMax;

    /// <summary>Returns the maximum accepted Content-Length.</summary>
    public static long ContentLengthMax(MediaKind kind, ImageLimits limits) =>
        kind == MediaKind.Multipart ? FramedBytesMax(limits) : limits.BytesMax;
}
