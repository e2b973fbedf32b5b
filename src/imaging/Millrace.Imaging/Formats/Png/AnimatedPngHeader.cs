namespace Millrace.Imaging.Formats.Png;

/// <summary>
/// Reads the header of a PNG, including the frame count from the acTL chunk that precedes the pixel data.
/// </summary>
internal static class AnimatedPngHeader
{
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
        ReadFrameCount(bytes) > 0 && PngChunks.FindInHeader(bytes, "fcTL"u8).IsEmpty;

    // Returns 0 if the image is not animated.
    private static int ReadFrameCount(ReadOnlySpan<byte> bytes) =>
        new ByteReader(PngChunks.FindInHeader(bytes, "acTL"u8)).TryUInt32(0, out var frames)
            ? (int)Math.Min(frames, ImageHeader.FramesCap)
            : 0;
}
