using Millrace.Imaging.Formats;
using Millrace.Imaging.Formats.Video;

namespace Millrace.Kernel.Video;

/// <summary>
/// Limits the work for one still. The cost is estimated instead of measured, so that all workers decide alike.
/// </summary>
/// <param name="Time">The CPU time for decoding.</param>
internal sealed record DecodeBudget(ImageLimits Limits, TimeSpan Time)
{
    // Upper estimates for H.264, HEVC, VP9 and AV1 on one core of a server.
    private const double SecondsPerPixel = 5e-9;
    private const double SecondsPerByte = 200e-9;

    // A keyframe and its RGB copies. A sequence adds up to 16 reference frames in 4:2:0, or half as many in 4:4:4.
    private const int KeyframeBytesPerPixel = 32;
    private const int SequenceBytesPerPixel = 72;

    /// <summary>Returns the maximum number of pixels per frame.</summary>
    public long GetPixelsMax(long frames) => Math.Min(
        Limits.PixelsMax, Limits.MemoryBytesMax / (frames > 1 ? SequenceBytesPerPixel : KeyframeBytesPerPixel));

    public long GetFramesMax(VideoTrack track) =>
        (long)Math.Clamp(Time.TotalSeconds / (SecondsPerPixel * track.Width * track.Height), 1, Limits.FramesMax);

    public bool Allows(FramePlan plan, VideoTrack track)
    {
        var pixels = track.Width * track.Height;
        var seconds = (SecondsPerPixel * pixels * plan.Frames) + (SecondsPerByte * plan.Bytes);
        return plan.Frames == 1 || (plan.Frames <= GetFramesMax(track) && pixels <= GetPixelsMax(plan.Frames)
            && seconds <= Time.TotalSeconds);
    }
}
