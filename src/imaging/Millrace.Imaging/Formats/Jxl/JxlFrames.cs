namespace Millrace.Imaging.Formats.Jxl;

/// <summary>Counts the frames of a JPEG XL image, which no header states, by skipping from one to the next.</summary>
internal static class JxlFrames
{
    // Limits the work, because each layer has fields for each extra channel.
    private const int LayerChannelsCap = 4 * ImageHeader.FramesCap;

    /// <summary>
    /// Returns the number of frames that a viewer shows, including one that is cut off. Returns null for an animation
    /// with a preview, an ICC profile or reordered groups. Only a decoder can find the end of the last two.
    /// </summary>
    public static int? Count(ReadOnlySpan<byte> bytes)
    {
        if (!JxlHeader.ReadFields(bytes).IsAnimated) return 1;
        var bits = new JxlBitReader(JxlHeader.JoinCodestream(bytes));
        var image = JxlImageFields.Read(ref bits);
        if (image.HasPreview || image.HasProfile) return null;
        bits.SkipToByte();
        var (count, layersMax) = (1, LayerChannelsCap / (1 + image.ExtraChannels));
        for (var layers = 0; layers < layersMax && count < ImageHeader.FramesCap; layers++)
        {
            var frame = new JxlFrameFields(image);
            frame.Read(ref bits);
            if (frame.IsLast || bits.IsPastEnd) return count;
            var isReordered = bits.ReadFlag();
            if (isReordered) return null;
            SkipSections(ref bits, frame.CountSections());
            if (frame.IsShown) count++;
        }
        return ImageHeader.FramesCap;
    }

    // The table of contents has the length of each section, and precedes them.
    private static void SkipSections(ref JxlBitReader bits, double count)
    {
        bits.SkipToByte();
        long length = 0;
        for (var i = 0; i < count && !bits.IsPastEnd; i++)
            length += bits.ReadNumber((0, 10), (1024, 14), (17_408, 22), (4_211_712, 30));
        bits.SkipToByte();
        bits.Skip(8 * length);
    }
}
