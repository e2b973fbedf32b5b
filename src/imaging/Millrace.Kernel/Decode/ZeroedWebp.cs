using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Webp;
using NetVips;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Finds a range of zeros that has replaced lossy data. VP8 has no checksum, and libwebp decodes the rest to noise.
/// It then either runs out of data, which it reports, or leaves some unused, which an intact frame does not.
/// </summary>
internal static class ZeroedWebp
{
    // Encoders write at most four bytes more than a decoder reads.
    private const int UnusedBytesMin = 8;

    private static readonly byte[] Zeros = new byte[64];

    /// <summary>Returns whether a frame needs the check, which decodes it once more.</summary>
    public static bool IsSuspect(ReadOnlyMemory<byte> frame) => frame.Span.IndexOf(Zeros) >= 0;

    /// <exception cref="ImageDecodeException">One of the first frames is damaged.</exception>
    public static void Verify(byte[] file, ImageHeader header, int frames)
    {
        var suspects = WebpChunks.FindLossyFrames(file, frames).Take(frames).Where(IsSuspect);
        if (suspects.Any(frame => HasUnusedEnd(frame, header))) throw ImageDecodeException.Damaged("WebP");
    }

    private static bool HasUnusedEnd(ReadOnlyMemory<byte> frame, ImageHeader header)
    {
        try
        {
            using var image = Image.WebploadBuffer(WebpChunks.Wrap(frame.Span[..^UnusedBytesMin]));
            // The limits were applied to the header. The decoder rejects a frame that exceeds it.
            if ((long)image.Width * image.Height > header.PixelsPerFrame) return false;
            _ = image.Avg();
            return true;
        }
        catch (VipsException)
        {
            return false;
        }
    }
}
