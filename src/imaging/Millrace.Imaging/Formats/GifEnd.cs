using static Millrace.Imaging.Formats.GifHeader;

namespace Millrace.Imaging.Formats;

/// <summary>
/// Ends a GIF that stops behind its last pixel, without the empty block that says so. libvips takes that for a hole;
/// one that stops earlier has one.
/// </summary>
internal static class GifEnd
{
    private const int FrameFlags = 9;
    private const byte Trailer = 0x3B;

    /// <summary>Adds the end where it alone is missing.</summary>
    /// <param name="gif">The whole file.</param>
    /// <returns>The same array where there is nothing to do; else a new one.</returns>
    public static byte[] Apply(byte[] gif)
    {
        if (gif is [.., 0, Trailer]) return gif;
        var reader = new ByteReader(gif, littleEndian: true);
        long position = ScreenEnd + PaletteSize(reader, ScreenFlags);
        while (reader.TryByte(position, out var kind) && kind is Image or Extension)
        {
            var isImage = kind == Image;
            position += isImage ? DescriptorSize + PaletteSize(reader, position + FrameFlags) + 1 : 2;
            if (isImage && OpenEnd(reader, position) is { } end)
            {
                var data = gif.AsSpan((int)position - 1, end - (int)position + 1);
                return GifCodes.Read(data, new bool[GifCodes.ColorsMax])
                    ? [.. gif.AsSpan(0, end), 0, Trailer]
                    : gif;
            }
            position = SkipSubBlocks(reader, position);
        }
        return gif;
    }

    /// <summary>Where blocks stop without a last one; null where there is one, or the one before it is cut.</summary>
    private static int? OpenEnd(ByteReader reader, long position)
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
