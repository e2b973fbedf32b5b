namespace Millrace.Harness.Load;

/// <summary>Creates images of random pixels, so that neither they nor their results resemble any other file.</summary>
internal static class NoiseImage
{
    private const int Side = 128;
    private const int HeaderBytes = 54;
    private const int FileBytes = HeaderBytes + (3 * Side * Side);

    /// <summary>Returns a BMP file with 24 bits per pixel.</summary>
    public static byte[] Create(Random random)
    {
        const int infoHeaderBytes = 40;
        const int planesAndDepth = 1 | (24 << 16);
        var file = new byte[FileBytes];
        using var header = new BinaryWriter(new MemoryStream(file));
        header.Write("BM"u8);
        foreach (var field in (int[])[FileBytes, 0, HeaderBytes, infoHeaderBytes, Side, Side, planesAndDepth])
            header.Write(field);
        random.NextBytes(file.AsSpan(HeaderBytes));
        return file;
    }
}
