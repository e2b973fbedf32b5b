namespace Millrace.Imaging.Formats.Webp;

/// <summary>Reads the header of a lossy (VP8), lossless (VP8L) or extended (VP8X) WebP.</summary>
internal static class WebpHeader
{
    private const int FirstChunk = 12;
    private const int ChunkHeader = 8;
    private const byte AnimationFlag = 0x02;

    /// <summary>
    /// Reads the first chunk. For an animation, also counts the frames, up to <see cref="ImageHeader.FramesCap"/>.
    /// </summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        if (!reader.TryUInt32(FirstChunk, out _)) return ProbeError.Truncated(ImageFormat.Webp);
        if (reader.MatchesAt(FirstChunk, "VP8X"u8)) return ReadExtended(reader);
        if (reader.MatchesAt(FirstChunk, "VP8L"u8)) return ReadLossless(reader);
        return reader.MatchesAt(FirstChunk, "VP8 "u8)
            ? ReadLossy(reader)
            : ProbeError.Damaged("The WebP file does not begin with an image chunk.");
    }

    private static Result<ImageHeader, ProbeError> ReadLossy(ByteReader reader)
    {
        const int frame = FirstChunk + ChunkHeader;
        if (!reader.TryUInt16(frame + 6, out var width) || !reader.TryUInt16(frame + 8, out var height))
            return ProbeError.Truncated(ImageFormat.Webp);
        reader.TryByte(frame, out var tag);
        return (tag & 1) != 0 || !reader.MatchesAt(frame + 3, [0x9D, 0x01, 0x2A])
            ? ProbeError.Damaged("The WebP data does not begin with a key frame.")
            : ImageHeader.Create(ImageFormat.Webp, width & 0x3FFF, height & 0x3FFF);
    }

    private static Result<ImageHeader, ProbeError> ReadLossless(ByteReader reader)
    {
        const int signature = FirstChunk + ChunkHeader;
        if (!reader.TryUInt32(signature + 1, out var sides)) return ProbeError.Truncated(ImageFormat.Webp);
        return reader.MatchesAt(signature, [0x2F])
            ? ImageHeader.Create(ImageFormat.Webp, (sides & 0x3FFF) + 1, ((sides >> 14) & 0x3FFF) + 1)
            : ProbeError.Damaged("The lossless WebP data has an invalid signature.");
    }

    private static Result<ImageHeader, ProbeError> ReadExtended(ByteReader reader)
    {
        const int body = FirstChunk + ChunkHeader;
        if (!reader.TryUInt32(body + 6, out var heightAndMore)) return ProbeError.Truncated(ImageFormat.Webp);
        reader.TryByte(body, out var flags);
        reader.TryUInt32(body + 4, out var width);
        var frames = (flags & AnimationFlag) == 0 ? 1 : Math.Max(1, CountFrames(reader));
        return ImageHeader.Create(ImageFormat.Webp, (width & 0xFFFFFF) + 1, (heightAndMore >> 8) + 1, frames);
    }

    private static int CountFrames(ByteReader reader)
    {
        var frames = 0;
        long position = FirstChunk;
        while (frames < ImageHeader.FramesCap && reader.TryUInt32(position + 4, out var size))
        {
            if (reader.MatchesAt(position, "ANMF"u8)) frames++;
            position += ChunkHeader + (long)size + (size & 1);
        }
        return frames;
    }
}
