using Millrace.Imaging.Formats;

namespace Millrace.Edge.Http.Uploads;

/// <summary>How many bytes a request's body may have.</summary>
internal static class UploadLimits
{
    /// <summary>
    /// What boundaries and part headers, or chunk sizes, may add to an image; a 16th of it comes on top.
    /// </summary>
    private const int FramingBytesMax = 64 * 1024;

    /// <summary>Most bytes of a whole body as Kestrel counts it: with its framing.</summary>
    public static long FramedBytesMax(ImageLimits limits) => limits.BytesMax + (limits.BytesMax / 16) + FramingBytesMax;

    /// <summary>Highest Content-Length that is taken.</summary>
    public static long ContentLengthMax(MediaKind kind, ImageLimits limits) =>
        kind == MediaKind.Multipart ? FramedBytesMax(limits) : limits.BytesMax;
}
