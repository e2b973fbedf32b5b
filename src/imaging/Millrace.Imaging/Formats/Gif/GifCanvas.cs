using static Millrace.Imaging.Formats.Gif.GifHeader;

namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Gives libvips the right canvas for a GIF whose frames do not cover its screen. libvips distrusts common screen
/// sizes, such as 800 × 600, and any side above 2,048, and then ends the canvas where the first frame ends. It also
/// leaves uncovered areas black unless a frame has a transparent color.
/// </summary>
public static class GifCanvas
{
    private const byte Control = 0xF9;
    private const int RestoreBackground = 2;
    private const int RestorePrevious = 3;

    /// <summary>Inserts a first frame, which is a transparent pixel in the last corner. Do not show it.</summary>
    /// <returns>Null if the frames always cover the screen.</returns>
    public static byte[]? InsertFrame(byte[] gif)
    {
        var reader = new ByteReader(gif, littleEndian: true);
        var start = ScreenEnd + PaletteSize(reader, ScreenFlags);
        if (!HasGaps(reader, start)) return null;
        reader.TryUInt16(6, out var width);
        reader.TryUInt16(8, out var height);
        var (left, top) = (Math.Max(0, width - 1), Math.Max(0, height - 1));
        ReadOnlySpan<byte> transparency = [Extension, Control, 4, 1, 0, 0, 0, 0];
        ReadOnlySpan<byte> place = [Image, (byte)left, (byte)(left >> 8), (byte)top, (byte)(top >> 8), 1, 0, 1, 0, 0];
        ReadOnlySpan<byte> pixel = [2, 2, 0x44, 1, 0];
        return [.. gif.AsSpan(0, start), .. transparency, .. place, .. pixel, .. gif.AsSpan(start)];
    }

    private static bool HasGaps(ByteReader reader, long position)
    {
        var (frames, disposal, isClear) = (0, 0, true);
        while (frames < ImageHeader.FramesCap && reader.TryByte(position, out var kind) && kind is Image or Extension)
        {
            if (kind == Image)
            {
                if (isClear && !CoversScreen(reader, position)) return true;
                isClear = disposal switch { RestoreBackground => true, RestorePrevious => isClear, _ => false };
                disposal = 0;
                frames++;
            }
            else if (reader.MatchesAt(position + 1, [Control]) && reader.TryByte(position + 3, out var flags))
            {
                disposal = (flags >> 2) & 7;
            }
            position = SkipBlock(reader, position, kind == Image);
        }
        return false;
    }
}
