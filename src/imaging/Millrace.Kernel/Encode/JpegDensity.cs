using System.Buffers.Binary;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Sets the pixel density in the JFIF 1.02 header of a JPEG. libvips omits the density when metadata is stripped.
/// </summary>
internal static class JpegDensity
{
    private const int StartBytes = 2;
    private const int DensityAt = 13;
    private const byte PerInch = 1;

    private static readonly byte[] Header =
        [0xFF, 0xE0, 0, 16, (byte)'J', (byte)'F', (byte)'I', (byte)'F', 0, 1, 2, PerInch, 0, 0, 0, 0, 0, 0];

    /// <summary>Returns the JPEG with the given density, adding a JFIF header if necessary.</summary>
    /// <param name="jpeg">The encoded image, which may be modified in place.</param>
    /// <param name="dpi">The density in dots per inch, at most 65,535.</param>
    public static byte[] Set(byte[] jpeg, int dpi)
    {
        if (!jpeg.AsSpan(StartBytes).StartsWith(Header.AsSpan(0, 9)))
            jpeg = [.. jpeg.AsSpan(0, StartBytes), .. Header, .. jpeg.AsSpan(StartBytes)];
        jpeg[DensityAt] = PerInch;
        BinaryPrimitives.WriteUInt16BigEndian(jpeg.AsSpan(DensityAt + 1), (ushort)dpi);
        BinaryPrimitives.WriteUInt16BigEndian(jpeg.AsSpan(DensityAt + 3), (ushort)dpi);
        return jpeg;
    }
}
