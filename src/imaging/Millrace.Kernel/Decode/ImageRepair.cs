using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Jpeg;
using Millrace.Jpeg.Codec;

namespace Millrace.Kernel.Decode;

/// <summary>Repairs the faults that browsers ignore. Looking for one is slow, so do it only after a failure.</summary>
internal static class ImageRepair
{
    /// <summary>Returns null if the format has no such faults. The result can still be damaged.</summary>
    /// <param name="header">The header, which must be within the limits.</param>
    public static byte[]? Apply(byte[] image, ImageHeader header) => header.Format switch
    {
        ImageFormat.Jpeg => RestartRepair.Apply(JpegRepair.Apply(image)),
        ImageFormat.Png => PngRepair.Apply(image, header.PixelsPerFrame),
        _ => null,
    };
}
