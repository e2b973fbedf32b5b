using System.Buffers.Binary;
using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Makes libvips decode all of a JPEG that it reduces. libvips rounds the reduced dimensions down, which cuts off the
/// right and bottom edges, and can hide damage in the last blocks.
/// </summary>
internal static class ReducedJpeg
{
    /// <summary>
    /// Returns a copy whose dimensions are multiples of the factor. The number of blocks does not change.
    /// </summary>
    public static byte[] RoundUp(byte[] jpeg, int width, int height, int shrink)
    {
        var larger = jpeg.ToArray();
        var fields = larger.AsSpan(JpegSegments.FindHeight(jpeg));
        BinaryPrimitives.WriteUInt16BigEndian(fields, RoundUp(height, shrink));
        BinaryPrimitives.WriteUInt16BigEndian(fields[2..], RoundUp(width, shrink));
        return larger;
    }

    private static ushort RoundUp(int side, int shrink) =>
        (ushort)Math.Min((side + shrink - 1) / shrink * shrink, ImageFormat.Jpeg.SideMax());
}
