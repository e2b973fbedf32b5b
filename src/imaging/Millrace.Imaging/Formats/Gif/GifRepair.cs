namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Works around libvips limitations with GIF files. libvips adds an alpha channel only if a frame has a transparent
/// color. Without one, uncovered or cleared areas of the screen would be black.
/// </summary>
public static class GifRepair
{
    private const int Screen = 6;
    private const int ScreenEnd = 13;
    private const byte Image = 0x2C;
    private const byte Extension = 0x21;
    private const byte Control = 0xF9;
    private const byte Trailer = 0x3B;

    // A transparent one-pixel frame that makes libvips add an alpha channel. It is appended after the last real frame
    // and is never decoded.
    private static readonly byte[] TransparentFrame =
    [
        Extension, Control, 4, 1, 0, 0, 0, 0, Image, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0, Trailer,
    ];

    /// <summary>
    /// Adds a missing block terminator, applies <see cref="GifDisposalRepair"/>, and appends a transparent frame if the
    /// image needs an alpha channel.
    /// </summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] gif) =>
        AppendTransparentFrame(GifDisposalRepair.Apply(GifTerminatorRepair.Apply(gif)));

    private static byte[] AppendTransparentFrame(byte[] gif)
    {
        var reader = new ByteReader(gif, littleEndian: true);
        long position = ScreenEnd + GifHeader.PaletteSize(reader, Screen + 4);
        var frames = new Frames();
        while (frames.Count < ImageHeader.FramesCap && reader.TryByte(position, out var kind) && kind != Trailer)
        {
            if (kind is not (Image or Extension)) return gif;
            if (kind == Extension) frames.ReadExtension(reader, position);
            else frames.Add(reader, position);
            if (frames.HasTransparency) return gif;
            position = GifHeader.SkipBlock(reader, position, kind == Image);
        }
        return frames.HasGaps && position <= gif.Length ? [.. gif.AsSpan(0, (int)position), .. TransparentFrame] : gif;
    }

    /// <summary>Tracks whether the frames read so far leave any part of the GIF canvas uncovered.</summary>
    private ref struct Frames
    {
        private const int RestoreBackground = 2;
        private const int RestorePrevious = 3;
        private int _disposal;
        private bool _wasCleared;

        public int Count;
        public bool HasTransparency;
        public bool HasGaps;

        public void ReadExtension(ByteReader reader, long position)
        {
            if (!reader.MatchesAt(position + 1, [Control]) || !reader.TryByte(position + 3, out var flags)) return;
            HasTransparency |= (flags & 1) != 0;
            _disposal = (flags >> 2) & 7;
        }

        public void Add(ByteReader reader, long position)
        {
            var isFirst = Count++ == 0;
            HasGaps |= (isFirst || _wasCleared) && !GifHeader.CoversScreen(reader, position);
            _wasCleared = _disposal == RestoreBackground || (isFirst && _disposal == RestorePrevious);
            _disposal = 0;
        }
    }
}
