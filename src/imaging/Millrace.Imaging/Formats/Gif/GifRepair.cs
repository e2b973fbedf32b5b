namespace Millrace.Imaging.Formats.Gif;

/// <summary>Works around libvips limitations with GIF files.</summary>
public static class GifRepair
{
    /// <summary>Adds a missing block terminator, and applies <see cref="GifDisposalRepair"/>.</summary>
    /// <returns>A repaired copy, or the same array if no repair is needed.</returns>
    public static byte[] Apply(byte[] gif) => GifDisposalRepair.Apply(GifTerminatorRepair.Apply(gif));
}
