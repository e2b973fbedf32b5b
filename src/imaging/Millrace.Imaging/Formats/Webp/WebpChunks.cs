using System.Buffers.Binary;
using System.Text;

namespace Millrace.Imaging.Formats.Webp;

/// <summary>Finds the lossy frames among the chunks of a WebP.</summary>
public static class WebpChunks
{
    private const int FirstChunk = 12;
    private const int ChunkHeader = 8;
    private const int FrameHeader = 16;

    /// <summary>Returns the VP8 data of a still image, or of those among the first frames that are lossy.</summary>
    public static IEnumerable<ReadOnlyMemory<byte>> FindLossyFrames(ReadOnlyMemory<byte> file, int framesMax)
    {
        var frames = 0;
        for (long position = FirstChunk; ReadChunk(file.Span, position) is var (name, size);)
        {
            var body = position + ChunkHeader;
            if (name == "ANMF" && ++frames > framesMax) yield break;
            if (name == "VP8 " && size <= file.Length - body) yield return file.Slice((int)body, (int)size);
            // The chunks of an animation's frame follow its header.
            position = body + (name == "ANMF" ? FrameHeader : size + (size & 1));
        }
    }

    /// <summary>Returns a file that consists of some VP8 data.</summary>
    public static byte[] Wrap(ReadOnlySpan<byte> frame)
    {
        byte[] file = [.. "RIFF\0\0\0\0WEBPVP8 \0\0\0\0"u8, .. frame, .. new byte[frame.Length & 1]];
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(4), file.Length - ChunkHeader);
        BinaryPrimitives.WriteInt32LittleEndian(file.AsSpan(FirstChunk + 4), frame.Length);
        return file;
    }

    private static (string Name, long Size)? ReadChunk(ReadOnlySpan<byte> file, long position) =>
        new ByteReader(file, littleEndian: true).TryUInt32(position + 4, out var size) && size > 0
            ? (Encoding.Latin1.GetString(file.Slice((int)position, 4)), size)
            : null;
}
