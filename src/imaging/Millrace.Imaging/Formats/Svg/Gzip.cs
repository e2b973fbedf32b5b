using System.IO.Compression;

namespace Millrace.Imaging.Formats.Svg;

/// <summary>Decompresses SVGZ files with bounded output.</summary>
public static class Gzip
{
    private const int BlockBytes = 16 * 1024;

    /// <summary>Returns whether the data starts with the gzip signature.</summary>
    public static bool Matches(ReadOnlySpan<byte> bytes) => bytes is [0x1F, 0x8B, ..];

    /// <summary>
    /// Returns up to <paramref name="bytesMax"/> bytes from the start of the decompressed data, or null if the data is
    /// corrupt. Truncated data is decompressed as far as possible.
    /// </summary>
    internal static byte[]? Inflate(ReadOnlySpan<byte> bytes, long bytesMax)
    {
        using var input = new GZipStream(new MemoryStream(bytes.ToArray()), CompressionMode.Decompress);
        using var output = new MemoryStream();
        var block = new byte[BlockBytes];
        try
        {
            while (output.Length < bytesMax
                && input.Read(block, 0, (int)Math.Min(BlockBytes, bytesMax - output.Length)) is > 0 and var count)
            {
                output.Write(block, 0, count);
            }
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return null;
        }
        return output.ToArray();
    }
}
