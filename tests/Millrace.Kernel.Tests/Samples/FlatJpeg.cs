namespace Millrace.Kernel.Tests.Samples;

/// <summary>
/// Writes uniform gray JPEG files of any size. Each 8 × 8 block takes two bits: a zero DC difference and an
/// end-of-block code.
/// </summary>
internal static class FlatJpeg
{
    private const int BlockSide = 8;

    public static byte[] Create(int width, int height)
    {
        var blocks = (long)((width + BlockSide - 1) / BlockSide) * ((height + BlockSide - 1) / BlockSide);
        byte[] table = [1, .. new byte[15], 0];
        return
        [
            0xFF, 0xD8, 0xFF, 0xDB, 0, 67, 0, .. Enumerable.Repeat((byte)1, 64),
            0xFF, 0xC0, 0, 11, 8, (byte)(height >> 8), (byte)height, (byte)(width >> 8), (byte)width, 1, 1, 0x11, 0,
            0xFF, 0xC4, 0, 20, 0x00, .. table, 0xFF, 0xC4, 0, 20, 0x10, .. table,
            0xFF, 0xDA, 0, 8, 1, 1, 0, 0, 63, 0,
            .. new byte[((blocks * 2) + 7) / 8], 0xFF, 0xD9,
        ];
    }
}
