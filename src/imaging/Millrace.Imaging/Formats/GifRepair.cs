namespace Millrace.Imaging.Formats;

/// <summary>
/// libvips gives a GIF transparency only where a frame names a transparent colour. Where none does, parts of the screen
/// that no frame has covered yet, or that a frame has cleared, would be black.
/// </summary>
public static class GifRepair
{
    private const int Screen = 6;
    private const int ScreenEnd = 13;
    private const byte Image = 0x2C;
    private const byte Extension = 0x21;
    private const byte Control = 0xF9;
    private const byte Trailer = 0x3B;

    // A frame of one pixel, with a transparent colour. It stands after those that are read, and is never shown.
    private static readonly byte[] ClearFrame =
    [
        Extension, Control, 4, 1, 0, 0, 0, 0, Image, 0, 0, 0, 0, 1, 0, 1, 0, 0, 2, 2, 0x44, 1, 0, Trailer,
    ];

    /// <summary>
    /// Adds a frame that names a transparent colour, where one is needed, and the file's end where that alone is
    /// missing; and has cleared frames leave nothing behind.
    /// </summary>
    /// <param name="gif">The whole file.</param>
    /// <returns>The same array where there is nothing to do; else a new one.</returns>
    public static byte[] Apply(byte[] gif) => Cleared(GifClearing.Apply(GifEnd.Apply(gif)));

    private static byte[] Cleared(byte[] gif)
    {
        var reader = new ByteReader(gif, littleEndian: true);
        long position = ScreenEnd + GifHeader.PaletteSize(reader, Screen + 4);
        var frames = new Frames();
        while (frames.Count < HeaderProbe.FramesCap && reader.TryByte(position, out var kind) && kind != Trailer)
        {
            if (kind is not (Image or Extension)) return gif;
            if (kind == Extension) frames.Note(reader, position);
            else frames.Add(reader, position);
            if (frames.HasTransparency) return gif;
            position = GifHeader.SkipBlock(reader, position, kind == Image);
        }
        return frames.HasGaps && position <= gif.Length ? [.. gif.AsSpan(0, (int)position), .. ClearFrame] : gif;
    }

    /// <summary>What the frames seen so far say of the screen behind them.</summary>
    private ref struct Frames
    {
        private const int RestoreBackground = 2;
        private const int RestorePrevious = 3;
        private int _disposal;
        private bool _wasCleared;

        public int Count;
        public bool HasTransparency;
        public bool HasGaps;

        public void Note(ByteReader reader, long position)
        {
            if (!reader.Holds(position + 1, [Control]) || !reader.TryByte(position + 3, out var flags)) return;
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
