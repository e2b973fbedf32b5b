namespace Millrace.Kernel.Tests.Samples;

/// <summary>Writes lossless JPEG files (SOF3), predicting each pixel from the previous one.</summary>
internal static class LosslessJpeg
{
    private const int CodeBits = 5;

    /// <summary>Encodes the red, green and blue channels of a raster.</summary>
    public static byte[] Create(Raster raster)
    {
        var (width, height) = (raster.Width, raster.Height);
        var file = new List<byte>
        {
            0xFF, 0xD8,
            // A Huffman table with one five-bit code for each of the 17 difference categories.
            0xFF, 0xC4, 0, 36, 0, 0, 0, 0, 0, 17, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0,
            0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16,
            0xFF, 0xC3, 0, 17, 8, (byte)(height >> 8), (byte)height, (byte)(width >> 8), (byte)width,
            3, 1, 0x11, 0, 2, 0x11, 0, 3, 0x11, 0,
            0xFF, 0xDA, 0, 12, 3, 1, 0, 2, 0, 3, 0, 1, 0, 0,
        };
        var bits = new List<bool>();
        for (var i = 0; i < width * height * 3; i++) Append(bits, raster, i / 3 % width, i / 3 / width, i % 3);
        while (bits.Count % 8 != 0) bits.Add(true);
        foreach (var octet in bits.Chunk(8))
        {
            var value = octet.Aggregate(0, (sum, bit) => (sum * 2) + (bit ? 1 : 0));
            file.Add((byte)value);
            if (value == 0xFF) file.Add(0);
        }
        return [.. file, 0xFF, 0xD9];
    }

    private static void Append(List<bool> bits, Raster raster, int x, int y, int channel)
    {
        var before = (x, y) switch
        {
            (0, 0) => 128,
            (0, _) => Value(raster, 0, y - 1, channel),
            _ => Value(raster, x - 1, y, channel),
        };
        var difference = Value(raster, x, y, channel) - before;
        var length = 32 - int.LeadingZeroCount(Math.Abs(difference));
        Append(bits, length, CodeBits);
        Append(bits, difference > 0 ? difference : difference + (1 << length) - 1, length);
    }

    private static int Value(Raster raster, int x, int y, int channel) =>
        raster.Rgba[(((y * raster.Width) + x) * 4) + channel];

    private static void Append(List<bool> bits, int value, int count)
    {
        for (var bit = count - 1; bit >= 0; bit--) bits.Add((value >> bit & 1) == 1);
    }
}
