using System.Buffers.Binary;
using System.IO.Compression;
using System.IO.Hashing;
using Millrace.Imaging.Formats.Png;

namespace Millrace.Kernel.Decode;

/// <summary>Corrects the checksums of a PNG's pixel chunks, which browsers do not verify.</summary>
internal static class PngRepair
{
    // 16-bit RGBA, and a filter byte per row of each interlacing pass.
    private const int PixelBytesMax = 10;

    /// <summary>Returns a corrected copy, or null if no checksum is wrong or the pixels are damaged too.</summary>
    public static byte[]? Apply(byte[] bytes, long pixels)
    {
        byte[]? repaired = null;
        using var compressed = new MemoryStream();
        foreach (var chunk in new PngChunks(bytes))
        {
            if (!chunk.Is("IDAT"u8)) continue;
            compressed.Write(chunk.Body);
            var sum = Crc32.HashToUInt32(chunk.KindAndBody);
            if (sum != chunk.Checksum)
                BinaryPrimitives.WriteUInt32BigEndian((repaired ??= [.. bytes]).AsSpan(chunk.BodyRange.End), sum);
        }

        return repaired is not null && IsIntact(compressed, pixels * PixelBytesMax) ? repaired : null;
    }

    // The compressed data ends with its own checksum.
    private static bool IsIntact(MemoryStream compressed, long bytesMax)
    {
        compressed.Position = 0;
        using var rows = new ZLibStream(compressed, CompressionMode.Decompress, leaveOpen: true);
        var buffer = new byte[1 << 16];
        try
        {
            while (bytesMax >= 0 && rows.Read(buffer) is > 0 and var count) bytesMax -= count;
            return bytesMax >= 0;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }
}
