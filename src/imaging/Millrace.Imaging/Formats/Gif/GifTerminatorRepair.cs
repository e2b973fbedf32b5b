using static Millrace.Imaging.Formats.Gif.GifHeader;

namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Repairs a GIF whose pixel data is complete but lacks the block terminator, which libvips would report as truncated.
/// Files with missing pixel data are left unchanged.
/// </summary>
internal static class GifTerminatorRepair
{
    private const int FrameFlags = 9;
    private const byte Trailer = 0x3B;

    /// <summary>Appends the block terminator and the trailer if nothing else is missing.</summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] gif)
    {
        if (gif is [.., 0, Trailer]) return gif;
        var reader = new ByteReader(gif, littleEndian: true);
        long position = ScreenEnd + PaletteSize(reader, ScreenFlags);
        while (reader.TryByte(position, out var kind) && kind is Image or Extension)
        {
            var isImage = kind == Image;
            position += isImage ? DescriptorSize + PaletteSize(reader, position + FrameFlags) + 1 : 2;
            if (isImage && FindUnterminatedEnd(reader, position) is { } end)
            {
                var data = gif.AsSpan((int)position - 1, end - (int)position + 1);
                return GifLzwScanner.Read(data, new bool[GifLzwScanner.ColorsMax])
                    ? [.. gif.AsSpan(0, end), 0, Trailer]
                    : gif;
            }
            position = SkipSubBlocks(reader, position);
        }
        return gif;
    }

    /// <summary>
    /// Returns the offset at which the sub-blocks end without a terminator. Returns null if there is a terminator or
    /// the last sub-block is truncated.
    /// </summary>
    private static int? FindUnterminatedEnd(ByteReader reader, long position)
    {
        while (reader.TryByte(position, out var size))
        {
            if (size == 0) return null;
            if (size == Trailer && position == reader.Length - 1) return (int)position;
            position += 1 + size;
        }
        return position == reader.Length ? (int)position : null;
    }
}
