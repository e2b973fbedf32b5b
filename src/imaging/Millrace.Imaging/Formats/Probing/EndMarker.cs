using System.Buffers.Binary;
using Millrace.Imaging.Formats.Heif;

namespace Millrace.Imaging.Formats.Probing;

/// <summary>Finds out from the structure of a file whether its end is missing.</summary>
public static class EndMarker
{
    /// <summary>Returns whether a probed file lacks its end. Returns false if only a decoder can tell.</summary>
    public static bool IsMissing(ReadOnlySpan<byte> bytes, ImageFormat format) => format switch
    {
        // An embedded thumbnail has its own end marker, so only a marker after the last scan counts.
        ImageFormat.Jpeg => bytes.LastIndexOf<byte>([0xFF, 0xD9]) < bytes.LastIndexOf<byte>([0xFF, 0xDA]),
        ImageFormat.Png => bytes.LastIndexOf("IEND"u8) < 0,
        ImageFormat.Webp => BinaryPrimitives.ReadUInt32LittleEndian(bytes[4..]) + 8L > bytes.Length,
        ImageFormat.Heic or ImageFormat.Avif => !HeifItems.IsComplete(bytes),
        _ => false,
    };
}
