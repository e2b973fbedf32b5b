namespace Millrace.Imaging.Formats.Png;

/// <summary>
/// Reads the header of a PNG, including the frame count from the acTL chunk that precedes the pixel data.
/// </summary>
internal static class AnimatedPngHeader
{
    private const int FirstChunk = 8;
    private const int ChunkOverhead = 12;
    private const int ChunksCap = 1024;

    /// <summary>Reads the dimensions, interlace method and frame count.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var outcome = PngHeader.Read(bytes);
        return outcome.Value is { } header && ReadFrameCount(bytes) is > 1 and var frames
            ? header with { Frames = frames }
            : outcome;
    }

    /// <summary>
    /// Returns whether the default image is a poster, which only viewers without support for animation display.
    /// </summary>
    public static bool HasPoster(ReadOnlySpan<byte> bytes) =>
        ReadFrameCount(bytes) > 0 && FindChunk(bytes, "fcTL"u8) is null;

    // Returns 0 if the image is not animated.
    private static int ReadFrameCount(ReadOnlySpan<byte> bytes) =>
        FindChunk(bytes, "acTL"u8) is { } at && new ByteReader(bytes).TryUInt32(at, out var frames)
            ? (int)Math.Min(frames, ImageHeader.FramesCap)
            : 0;

    // Returns the offset of the data of a chunk that precedes the pixel data.
    private static long? FindChunk(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> kind)
    {
        var reader = new ByteReader(bytes);
        long position = FirstChunk;
        for (var chunk = 0; chunk < ChunksCap && reader.TryUInt32(position, out var size); chunk++)
        {
            if (reader.MatchesAt(position + 4, "IDAT"u8)) break;
            if (reader.MatchesAt(position + 4, kind)) return position + 8;
            position += ChunkOverhead + (long)size;
        }
        return null;
    }
}
