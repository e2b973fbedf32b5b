using System.Buffers.Binary;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Names the dots in an inch in a JPEG (JFIF 1.02), where libvips writes none once metadata are dropped.
/// </summary>
internal static class JpegDensity
{
    private const int StartBytes = 2;
    private const int DensityAt = 13;
    private const byte PerInch = 1;

    private static readonly byte[] Header =
        [0xFF, 0xE0, 0, 16, (byte)'J', (byte)'F', (byte)'I', (byte)'F', 0, 1, 2, PerInch, 0, 0, 0, 0, 0, 0];

    /// <summary>The JPEG with this density.</summary>
    /// <param name="jpeg">May be changed.</param>
    /// <param name="dpi">At most 65,535.</param>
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
