using System.Buffers.Binary;
using Millrace.Imaging.Formats.Jpeg;

namespace Millrace.Kernel.Decode;

/// <summary>
/// Makes libvips decode all blocks of a JPEG that it reduces. libvips rounds the reduced height down and decodes eight
/// rows at a time, so at some heights it never reads the last blocks, and misses any damage that shows there.
/// </summary>
internal static class ReducedJpeg
{
    private const int BatchRows = 8;

    public static bool SkipsLastBlocks(int height, int shrink) =>
        height % shrink != 0 && height / shrink % BatchRows == 0;

    /// <summary>Returns a copy that declares one more reduced row. The number of blocks does not change.</summary>
    public static byte[] AddRow(byte[] jpeg, int height, int shrink)
    {
        var taller = jpeg.ToArray();
        var field = taller.AsSpan(JpegSegments.FindHeight(jpeg));
        BinaryPrimitives.WriteUInt16BigEndian(field, (ushort)(((height / shrink) + 1) * shrink));
        return taller;
    }
}
