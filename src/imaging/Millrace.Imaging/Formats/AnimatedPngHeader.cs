namespace Millrace.Imaging.Formats;

/// <summary>
/// Reads the header of a PNG, including the frame count from the acTL chunk that precedes the pixel data.
/// </summary>
internal static class AnimatedPngHeader
{
    private const int FirstChunk = 8;
    private const int ChunkOverhead = 12;
    private const int ChunksCap = 1024;

    /// <summary>Reads the dimensions, interlace method and frame count.</summary>
    public static ProbeOutcome Read(ReadOnlySpan<byte> bytes)
    {
        var outcome = PngHeader.Read(bytes);
        return outcome.Header is { } header && ReadFrameCount(bytes) is > 1 and var frames
            ? outcome with { Header = header with { Frames = frames } }
            : outcome;
    }

    private static int ReadFrameCount(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        long position = FirstChunk;
        for (var chunk = 0; chunk < ChunksCap && reader.TryUInt32(position, out var size); chunk++)
        {
            if (reader.MatchesAt(position + 4, "IDAT"u8)) break;
            if (reader.MatchesAt(position + 4, "acTL"u8) && reader.TryUInt32(position + 8, out var frames))
                return (int)Math.Min(frames, HeaderProbe.FramesCap);
            position += ChunkOverhead + (long)size;
        }
        return 1;
    }
}
