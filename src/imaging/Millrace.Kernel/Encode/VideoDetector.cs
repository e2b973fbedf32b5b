using Millrace.Kernel.Pixels;

namespace Millrace.Kernel.Encode;

/// <summary>
/// Recognizes animations whose frames can be encoded independently. For all others, libwebp is better because it
/// stores only the parts that change.
/// </summary>
internal static class VideoDetector
{
    private const int RunPixels = 16;
    private const int DifferenceMax = 4;
    private const double ChangedMin = 0.75;

    /// <summary>
    /// Returns whether all frames are opaque, and each differs from the previous one almost everywhere.
    /// </summary>
    public static bool IsVideo(WorkingImage picture)
    {
        picture.Materialize();
        var (bands, previous) = (picture.Image.Bands, (byte[]?)null);
        for (var frame = 0; frame < picture.Frames; frame++)
        {
            var pixels = picture.ReadFrame(frame);
            if (bands < 3 || (bands == 4 && !Transparency.IsOpaque(pixels))) return false;
            if (previous is not null && GetChangedShare(previous, pixels, RunPixels * bands) < ChangedMin) return false;
            previous = pixels;
        }
        return true;
    }

    private static double GetChangedShare(byte[] one, byte[] other, int runBytes)
    {
        var changed = 0;
        for (var at = 0; at < one.Length; at++)
        {
            if (Math.Abs(one[at] - other[at]) <= DifferenceMax) continue;
            changed += runBytes;
            at += runBytes - 1 - (at % runBytes);
        }
        return (double)changed / one.Length;
    }
}
