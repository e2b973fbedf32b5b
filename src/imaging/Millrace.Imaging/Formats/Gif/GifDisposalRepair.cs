using static Millrace.Imaging.Formats.Gif.GifHeader;

namespace Millrace.Imaging.Formats.Gif;

/// <summary>
/// Repairs GIF frames that use the "restore to background" disposal method. Browsers clear such a frame to transparent,
/// but libvips fills it with the background color unless the frame has a transparent color. This class marks an unused
/// color index as transparent so that libvips matches browsers.
/// </summary>
internal static class GifDisposalRepair
{
    private const int FrameFlags = 9;
    private const byte Control = 0xF9;
    private const int ControlFlags = 3;
    private const int ControlColor = 6;
    private const int RestoreBackground = 2;

    /// <summary>
    /// Assigns a transparent color to each cleared frame that the next frame does not fully cover. Frames that use all
    /// 256 colors are left unchanged.
    /// </summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] gif)
    {
        var reader = new ByteReader(gif, littleEndian: true);
        long position = ScreenEnd + PaletteSize(reader, ScreenFlags);
        var (repaired, control, cleared, frame) = (gif, 0L, 0L, 0L);
        while (reader.TryByte(position, out var kind) && kind is Image or Extension)
        {
            if (kind == Image)
            {
                if (cleared > 0 && !CoversScreen(reader, position))
                    repaired = SetTransparentColor(gif, repaired, cleared, FindUnusedColor(gif, reader, frame));
                (cleared, control, frame) = (IsClearedToColor(reader, control) ? control : 0, 0, position);
            }
            else if (reader.MatchesAt(position + 1, [Control]))
            {
                control = position;
            }
            position = SkipBlock(reader, position, kind == Image);
        }
        return repaired;
    }

    private static byte[] SetTransparentColor(byte[] gif, byte[] repaired, long control, int color)
    {
        if (color < 0) return repaired;
        if (ReferenceEquals(gif, repaired)) repaired = gif.ToArray();
        repaired[control + ControlFlags] |= 1;
        repaired[control + ControlColor] = (byte)color;
        return repaired;
    }

    private static bool IsClearedToColor(ByteReader reader, long control) =>
        control > 0 && reader.TryByte(control + ControlFlags, out var flags) && (flags & 1) == 0
        && ((flags >> 2) & 7) == RestoreBackground;

    // Returns a color index that the frame does not use, or -1 if there is none.
    private static int FindUnusedColor(byte[] gif, ByteReader reader, long frame)
    {
        var data = (int)frame + DescriptorSize + PaletteSize(reader, frame + FrameFlags);
        var used = new bool[GifLzwScanner.ColorsMax];
        GifLzwScanner.Read(gif.AsSpan(data..(int)SkipBlock(reader, frame, isImage: true)), used);
        return Array.IndexOf(used, false);
    }
}
