namespace Millrace.Harness.Load;

/// <summary>Creates images of random pixels, so that neither they nor their results resemble any other file.</summary>
internal static class NoiseImage
{
    private const int Side = 128;
    private const int HeaderBytes = 54;

    /// <summary>Returns a BMP file with 24 bits per pixel.</summary>
    /// <param name="width">A multiple of 4, so that the rows need no padding.</param>
    public static byte[] Create(Random random, int width = Side, int height = Side)
    {
        const int infoHeaderBytes = 40;
        const int planesAndDepth = 1 | (24 << 16);
        var file = new byte[HeaderBytes + (3 * width * height)];
        using var header = new BinaryWriter(new MemoryStream(file));
        header.Write("BM"u8);
        foreach (var field in (int[])[file.Length, 0, HeaderBytes, infoHeaderBytes, width, height, planesAndDepth])
            header.Write(field);
        random.NextBytes(file.AsSpan(HeaderBytes));
        return file;
    }
}
