namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Reads the dimensions of a GIF and counts up to <see cref="ImageHeader.FramesCap"/> frames. The reported dimensions
/// are the logical screen size, enlarged to include every frame, so they are an upper bound for any decoder. As in
/// browsers, the result is smaller if only a later frame extends beyond the screen.
/// </summary>
internal static class GifHeader
{
    internal const int ScreenEnd = 13;
    internal const int ScreenFlags = 10;
    internal const int DescriptorSize = 10;
    internal const byte Image = 0x2C;
    internal const byte Extension = 0x21;

    /// <summary>Reads all blocks. The image is reported as progressive if its first frame is interlaced.</summary>
    public static Result<ImageHeader, ProbeError> Read(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes, littleEndian: true);
        if (reader.Length < ScreenEnd) return ProbeError.Truncated(ImageFormat.Gif);
        reader.TryUInt16(6, out var screenWidth);
        reader.TryUInt16(8, out var screenHeight);
        var frames = new Frames { Right = screenWidth, Bottom = screenHeight };
        ReadBlocks(reader, ScreenEnd + PaletteSize(reader, ScreenFlags), ref frames);
        return frames.Count == 0
            ? ProbeError.Damaged("The GIF file contains no frames.")
            : ImageHeader.Create(ImageFormat.Gif, frames.Right, frames.Bottom, frames.Count, frames.FirstInterlaced);
    }

    /// <summary>
    /// Reads blocks until the trailer, an unknown block type, the end of the data or the frame limit.
    /// </summary>
    private static void ReadBlocks(ByteReader reader, long position, ref Frames frames)
    {
        while (frames.Count < ImageHeader.FramesCap && reader.TryByte(position, out var kind))
        {
            if (kind == Image && !frames.TryAdd(reader, position)) return;
            if (kind is not (Image or Extension)) return;
            position = SkipBlock(reader, position, kind == Image);
        }
    }

    /// <summary>Returns the size in bytes of the color table declared by a flags byte, or 0 if there is none.</summary>
    internal static int PaletteSize(ByteReader reader, long flagsAt) =>
        reader.TryByte(flagsAt, out var flags) && (flags & 0x80) != 0 ? 3 << ((flags & 7) + 1) : 0;

    /// <summary>
    /// Returns whether the frame whose descriptor is at the given position covers the whole logical screen.
    /// </summary>
    internal static bool CoversScreen(ByteReader reader, long position)
    {
        reader.TryUInt16(6, out var screenWidth);
        reader.TryUInt16(8, out var screenHeight);
        reader.TryUInt16(position + 1, out var left);
        reader.TryUInt16(position + 3, out var top);
        reader.TryUInt16(position + 5, out var width);
        reader.TryUInt16(position + 7, out var height);
        return (left, top) == (0, 0) && width >= screenWidth && height >= screenHeight;
    }

    /// <summary>Returns the position after a frame or an extension.</summary>
    internal static long SkipBlock(ByteReader reader, long position, bool isImage) => SkipSubBlocks(
        reader, position + (isImage ? DescriptorSize + PaletteSize(reader, position + 9) + 1 : 2));

    internal static long SkipSubBlocks(ByteReader reader, long position)
    {
        while (reader.TryByte(position, out var size))
        {
            position += 1 + size;
            if (size == 0) break;
        }
        return position;
    }

    /// <summary>Accumulates the count and the bounds of the frames read so far.</summary>
    private ref struct Frames
    {
        public int Count;
        public int Right;
        public int Bottom;
        public bool FirstInterlaced;

        /// <summary>
        /// Adds the frame whose descriptor is at the given position. Returns false if the descriptor is truncated.
        /// </summary>
        public bool TryAdd(ByteReader reader, long position)
        {
            if (!reader.TryByte(position + 9, out var flags)) return false;
            reader.TryUInt16(position + 1, out var left);
            reader.TryUInt16(position + 3, out var top);
            reader.TryUInt16(position + 5, out var width);
            reader.TryUInt16(position + 7, out var height);
            if (Count++ == 0) FirstInterlaced = (flags & 0x40) != 0;
            Right = Math.Max(Right, left + width);
            Bottom = Math.Max(Bottom, top + height);
            return true;
        }
    }
}
